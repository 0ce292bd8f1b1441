package com.babelqueue.connect.source.engine;

import static com.babelqueue.connect.source.engine.EngineWalk.bodies;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.envelope.DeadLetterHeaders;
import com.babelqueue.connect.source.TestEnvelopes;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A task saves the messages that its broker is about to drop, even on a worker that remembers no
 * failure (SOURCE-20). {@link RestartSimulationTest} has the workers that do.
 */
class LastDeliveriesTest {
  private static final String RECORD = "orders";
  private static final String LETTER = "orders.dlq";
  private static final String ADVICE = "Set the limit";

  /** The worker remembers failed tasks by name, so each test has its own connector. */
  private final String name = UUID.randomUUID().toString();

  private EngineWalk walk = EngineWalk.over("name", name);
  private int sent;

  @ParameterizedTest
  @CsvSource({
    // RabbitMQ makes one delivery beyond its limit.
    "20, 21, 16, 0",
    "20, 21, 19, 0",
    "20, 21, 20, 0",
    "20, 21, 21, 3",
    "20, 21, 22, 0",
    "3, 4, 3, 0",
    "2, 3, 2, 0",
    "1, 2, 2, 0",
    "2, 3, 3, 3",
    // Artemis does not.
    "10, 10, 9, 0",
    "10, 10, 10, 3",
    "10, 10, 11, 0",
    "1, 1, 1, 0",
    // The broker has a dead-letter destination.
    "20, 0, 21, 0"
  })
  void deadLettersAllOnTheLastDelivery(int limit, int last, int deliveries, int letters)
      throws Exception {
    for (int i = 0; i < 3; i++) {
      send(TestEnvelopes.numbered(i), deliveries, limit, last);
    }

    List<SourceRecord> records = writeAll();

    assertThat(bodies(records)).hasSize(3).isEqualTo(walk.broker.settled);
    assertThat(records.subList(letters, 3)).allMatch(record -> record.topic().equals(RECORD));
    assertThat(records.subList(0, letters))
        .allSatisfy(letter -> {
          assertThat(letter.topic()).isEqualTo(LETTER);
          assertThat(header(letter, DeadLetterHeaders.REASON)).isEqualTo("delivery_limit");
          assertThat(header(letter, DeadLetterHeaders.DETAIL)).endsWith(ADVICE);
        });
  }

  /** The dead-letter topic may be missing, and Connect would then wait for it. */
  @Test
  void deliversTheHeadThatAnotherConsumerReturned() throws Exception {
    send(20, 1);

    assertThat(writeAll()).map(SourceRecord::topic).containsExactly(RECORD, RECORD);
  }

  @ParameterizedTest
  @ValueSource(strings = {"fail", "reject"})
  void keepsOriginalsOutOfKafkaIfThePolicyDoes(String policy) throws Exception {
    walk = EngineWalk.over("poison.policy", policy);
    send(20, 21);

    assertThat(writeAll()).map(SourceRecord::topic).containsExactly(RECORD, RECORD);
  }

  @Test
  void writesNoRecordUntilKafkaHasTheDeadLettersBehindIt() throws Exception {
    send(19, 20);
    assertThat(walk.poll()).isEmpty();
    send(21);
    List<SourceRecord> letters = walk.poll();
    walk.ticker.advance(Deferral.ARRIVAL.multipliedBy(5));

    assertThat(letters).map(SourceRecord::topic).containsExactly(LETTER);
    assertThat(walk.poll()).isEmpty();
    walk.acknowledge(letters);
    assertThat(bodies(writeAll()))
        .containsExactly(TestEnvelopes.numbered(0), TestEnvelopes.numbered(1));
  }

  @Test
  void aMessageNearItsLimitSharesNoTransaction() throws Exception {
    send(16);
    writeAll();
    send(1, 1, 21, 16, 1);

    assertThat(List.of(walk.poll(), walk.poll(), walk.poll(), walk.poll()))
        .map(List::size)
        .containsExactly(2, 1, 1, 1);
  }

  @Test
  void writesTheRecordIfAFilterDropsTheDeadLetter() throws Exception {
    send(21);
    walk.drop(walk.poll());

    assertThat(writeAll()).map(SourceRecord::topic).containsExactly(RECORD);
  }

  @ParameterizedTest
  @ValueSource(strings = {"hold", "fail"})
  void savesAnOversizedMessageInParts(String policy) throws Exception {
    walk = EngineWalk.over("max.record.bytes", "4096", "oversize.policy", policy);
    send("x".repeat(9_000), 21, 20, 21);

    assertThat(String.join("", bodies(writeAll()))).isEqualTo("x".repeat(9_000));
  }

  @Test
  void neverAcknowledgesABodyThatWasNotReceived() throws Exception {
    walk.broker.sendOdd(
        "large",
        reading ->
            reading.deliveryCount(21).deliveryLimit(20).lastDelivery(21, "").tooLarge(1 << 30));
    walk.poll();

    assertThat(walk.broker.settled).isEmpty();
    assertThat(walk.metrics.getDeadLettered()).isZero();
  }

  @Test
  void countsAKeptMessageThatIsFilteredAsDropped() throws Exception {
    restartWithAKeptMessage();

    walk.drop(walk.poll());
    walk.settleDue();

    assertThat(walk.metrics.getQueueReceived()).containsEntry("q", 1L);
    assertThat(walk.metrics.getQueueDropped()).containsEntry("q", 1L);
  }

  @Test
  void countsTheRedeliveryOfAKeptMessageAsRepeated() throws Exception {
    restartWithAKeptMessage();
    walk.acknowledge(walk.poll());

    send(TestEnvelopes.numbered(0), 22, 20, 21);

    assertThat(writeAll()).isEmpty();
    assertThat(walk.metrics.getQueueWritten()).containsEntry("q", 1L);
    assertThat(walk.metrics.getQueueRepeated()).containsEntry("q", 1L);
  }

  private void restartWithAKeptMessage() throws InterruptedException {
    send(21);
    walk.poll();
    walk.engine.close();
    walk = EngineWalk.over("name", name);
  }

  /** Sends messages with these delivery counts, as a default quorum queue does. */
  private void send(int... deliveries) {
    for (int count : deliveries) {
      send(TestEnvelopes.numbered(sent++), count, 20, 21);
    }
  }

  private void send(String body, int deliveries, int limit, int last) {
    walk.broker.sendOdd(
        body,
        reading ->
            reading.deliveryCount(deliveries).deliveryLimit(limit).lastDelivery(last, ADVICE));
  }

  private List<SourceRecord> writeAll() throws InterruptedException {
    List<SourceRecord> all = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      List<SourceRecord> records = walk.poll();
      walk.acknowledge(records);
      all.addAll(records);
      walk.ticker.advance(Deferral.ARRIVAL);
    }
    return all;
  }

  private static String header(SourceRecord record, String name) {
    return String.valueOf(record.headers().lastWithName(name).value());
  }
}
