package com.babelqueue.connect.source.pulsar;

import static com.babelqueue.connect.contract.ConnectFixture.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.TaskCounters;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.pulsar.client.api.TypedMessageBuilder;
import org.apache.pulsar.client.impl.TypedMessageBuilderImpl;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Chunks, binary keys, null values and rejections, with the plugin jar in a worker. */
@SystemTest
class PulsarMessagesIT {
  private static final String LAST = "last";

  private static ConnectFixture<PulsarTestBroker> fixture;

  @BeforeAll
  static void start() {
    fixture = ConnectFixture.start(PulsarTestBroker.shared());
  }

  @AfterAll
  static void stop() {
    if (fixture != null) {
      fixture.close();
    }
  }

  /** The client's default is ten incomplete messages at a time. */
  @Test
  void chunkedMessagesOfTwelveProducersAllArrive() throws Exception {
    int producers = 12;
    fixture.broker().createQueue("chunks");
    for (int chunk = 0; chunk < 2; chunk++) {
      for (int producer = 0; producer < producers; producer++) {
        TypedMessageBuilder<byte[]> message =
            fixture
                .broker()
                .message("chunks")
                .value("%02d-%d;".formatted(producer, chunk).getBytes(UTF_8));
        ((TypedMessageBuilderImpl<byte[]>) message)
            .getMetadataBuilder()
            .setUuid("producer-" + producer)
            .setChunkId(chunk)
            .setNumChunksFromMsg(2)
            .setTotalChunkMsgSize(10);
        message.send();
      }
    }

    assertThat(forward("chunks"))
        .map(record -> new String(record.value(), UTF_8))
        .containsExactlyElementsOf(
            IntStream.range(0, producers)
                .mapToObj(producer -> "%1$02d-0;%1$02d-1;".formatted(producer))
                .toList());
  }

  @Test
  void aBinaryKeyKeepsItsBytes() throws Exception {
    byte[] key = "customer-7".getBytes(UTF_8);
    fixture.broker().createQueue("keys");
    fixture.broker().message("keys").keyBytes(key).value(new byte[] {1}).send();

    assertThat(forward("keys")).singleElement().extracting(ConsumerRecord::key).isEqualTo(key);
  }

  @Test
  void aNullValueIsATombstoneAndAnEmptyOneIsNot() throws Exception {
    fixture.broker().createQueue("nulls");
    fixture.broker().message("nulls").key("gone").value(null).send();
    fixture.broker().message("nulls").key("empty").value(new byte[0]).send();

    assertThat(forward("nulls")).map(ConsumerRecord::value).containsExactly(null, new byte[0]);
  }

  @Test
  void aRejectedMessageStaysUntilItsCopyIsStoredAndOthersGoOn() throws Exception {
    PulsarTestBroker broker = fixture.broker();
    broker.createQueue("rejects");
    broker.createQueue("rejects.dlq");
    broker.admin().terminate("rejects.dlq");
    broker.send("rejects", List.of("no envelope"));
    fixture.connectSource("rejects", "poison.policy", "reject");
    TaskCounters counters = TaskCounters.of("rejects");

    Await.until("it has failed twice", LIMIT, () -> (Long) counters.get("SettlementFailures") >= 2);
    broker.send("rejects", List.of(Envelopes.of(1)));
    assertThat(fixture.records("rejects", 1)).map(Envelopes::number).containsExactly(1);
    Await.until("only it is left", LIMIT, () -> broker.unsettled("rejects") == 1);

    broker.admin().delete("rejects.dlq");
    fixture.awaitEmpty("rejects");
    assertThat(broker.unsettled("rejects.dlq")).isPositive();
    fixture.rest().delete("rejects");
  }

  /** The records of all that the topic holds now. */
  private static List<ConsumerRecord<byte[], byte[]>> forward(String name) throws Exception {
    fixture.broker().send(name, List.of(LAST));
    fixture.connectSource(name, "poison.policy", "forward", "kafka.key", "group");
    try (TopicReader reader = fixture.kafka().reader(name)) {
      List<ConsumerRecord<byte[], byte[]>> records =
          new ArrayList<>(
              reader.readUntil(all -> all.stream().anyMatch(PulsarMessagesIT::isLast), LIMIT));
      assertThat(records.removeIf(PulsarMessagesIT::isLast))
          .as("the last message arrived")
          .isTrue();
      return records;
    } finally {
      fixture.rest().delete(name);
    }
  }

  private static boolean isLast(ConsumerRecord<byte[], byte[]> record) {
    return Arrays.equals(record.value(), LAST.getBytes(UTF_8));
  }
}
