package com.babelqueue.connect.sink.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.NativeHeader;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.sink.Send;
import java.lang.reflect.Constructor;
import java.lang.reflect.Proxy;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.PulsarClientException.InvalidMessageException;
import org.apache.pulsar.client.api.PulsarClientException.ProducerBlockedQuotaExceededException;
import org.apache.pulsar.client.api.PulsarClientException.TopicTerminatedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Which records an exactly-once sink skips, with a scripted client. Pulsar and the next task drop
 * every record up to the highest stored offset, so no record may pass one that is not stored.
 */
class TopicProducerTest {
  private static final String TOPIC = "persistent://public/default/orders";
  private static final ProducerKey NAMED =
      new ProducerKey(TOPIC, "bridge-orders-0", new TopicPartition("orders", 0));

  /** The last offset that Pulsar has stored. */
  private static final long STORED = 4;

  private final List<Long> sequenceIds = new ArrayList<>();
  private int published;

  /** How the cluster responds to each message. */
  private Supplier<CompletableFuture<MessageId>> response =
      () -> CompletableFuture.completedFuture(MessageId.earliest);

  @Test
  void skipsRecordsUpToTheOffsetThatPulsarHasStored() throws Exception {
    List<Kind> outcomes = send(open(NAMED, true), record(3), record(4), record(5));

    assertThat(outcomes).containsOnly(Kind.SENT);
    assertThat(sequenceIds).containsExactly(5L);
  }

  @Test
  void skipsAndNumbersNothingWithoutExactlyOnce() throws Exception {
    send(open(ProducerKey.unnamed(TOPIC), true), record(3), record(4));

    assertThat(published).isEqualTo(2);
    assertThat(sequenceIds).isEmpty();
  }

  @Test
  void sendsNothingPastARecordThatIsYetToBeDeadLettered() throws Exception {
    SendProbe malformed = record(6, new NativeHeader("broken", "\ud800"));

    List<Kind> outcomes = send(open(NAMED, true), record(5), malformed, record(7));

    assertThat(outcomes).containsExactly(Kind.SENT, Kind.REJECTED, Kind.RETRY);
    assertThat(sequenceIds).containsExactly(5L);
  }

  static List<Arguments> refusals() {
    return List.of(
        Arguments.of(new ProducerBlockedQuotaExceededException("full"), Kind.REFUSED),
        Arguments.of(new TopicTerminatedException("terminated"), Kind.REJECTED),
        Arguments.of(new InvalidMessageException("one of the batch is too large"), Kind.RETRY));
  }

  @ParameterizedTest
  @MethodSource("refusals")
  void sendsNothingPastARefusedMessage(Exception refusal, Kind outcome) throws Exception {
    response = () -> CompletableFuture.failedFuture(refusal);

    assertThat(send(open(NAMED, true), record(5), record(6))).containsExactly(outcome, Kind.RETRY);
    assertThat(sequenceIds).containsExactly(5L);
  }

  @Test
  void sendsNothingPastAMessageWhoseOutcomeIsUnknown() throws Exception {
    response = () -> CompletableFuture.failedFuture(new PulsarClientException("no response"));
    SendProbe unknown = record(5);

    open(NAMED, true).send(List.of(unknown, record(6)));

    assertThat(unknown.isDone()).isFalse();
    assertThat(sequenceIds).containsExactly(5L);
  }

  /** The client does not batch a delayed message. */
  @Test
  void sendsNoDelayedMessageBeforeThePreviousBatchIsConfirmed() throws Exception {
    response = CompletableFuture::new;
    TopicProducer producer = open(NAMED, true);
    SendProbe first = record(5);
    SendProbe delayed =
        SendProbe.of(
                SendProbe.envelope(TOPIC, first.message().body())
                    .delay(Duration.ofMinutes(1))
                    .build())
            .at("orders", 6);

    assertThatThrownBy(() -> producer.send(List.of(first, delayed)))
        .hasMessageContaining("no confirmation");
    assertThat(sequenceIds).containsExactly(5L);
  }

  /** Pulsar could refuse the first batch and store the second. */
  @ParameterizedTest
  @CsvSource({"false, 1, 1", "true, 40000, 1"})
  void beginsNoBatchBeforeThePreviousOneIsConfirmed(boolean batched, int bytes, int inOneBatch)
      throws Exception {
    response = CompletableFuture::new;
    TopicProducer producer = open(NAMED, batched);
    List<Send> sends =
        LongStream.rangeClosed(0, inOneBatch)
            .<Send>mapToObj(i -> record(STORED + 1 + i, "x".repeat(bytes)))
            .toList();

    assertThatThrownBy(() -> producer.send(sends)).hasMessageContaining("no confirmation");
    assertThat(published).isEqualTo(inOneBatch);
  }

  private static List<Kind> send(TopicProducer producer, SendProbe... records) throws Exception {
    producer.send(List.of(records));
    List<Kind> kinds = new ArrayList<>();
    for (SendProbe record : records) {
      kinds.add(kind(record));
    }
    return kinds;
  }

  private static Kind kind(SendProbe record) throws InterruptedException {
    return record.outcome(Duration.ZERO).kind();
  }

  private static SendProbe record(long offset, NativeHeader... headers) {
    return record(offset, "", headers);
  }

  private static SendProbe record(long offset, String data, NativeHeader... headers) {
    String envelope =
        """
        {"job":"urn:x","trace_id":"t","data":{"a":"%s"},"meta":{"schema_version":1},"attempts":0}""";
    return SendProbe.of(TOPIC, envelope.formatted(data).getBytes(UTF_8), List.of(headers))
        .at("orders", offset);
  }

  private TopicProducer open(ProducerKey key, boolean batched) throws Exception {
    PulsarSinkConfig config =
        new PulsarSinkConfig(
            Map.of(
                "name",
                "bridge",
                "pulsar.service.url",
                "pulsar://unused.invalid:6650",
                PulsarSinkConfig.TOPIC.key(),
                "${header.topic}",
                PulsarSinkConfig.SCHEMA_VALIDATION.key(),
                "false"));
    Consumer<BrokerException> lost = failure -> {};
    // The session's factory would connect. A timeout factor of 0 ends each wait at once.
    Constructor<?> constructor = SendingSession.class.getDeclaredConstructors()[0];
    constructor.setAccessible(true);
    Object session =
        constructor.newInstance(
            config,
            config.clients(),
            scripted(PulsarClient.class),
            null,
            Clock.systemUTC(),
            lost,
            0);
    TopicProducer producer =
        TopicProducer.begin(
            (SendingSession) session, key, batched, CompletableFuture.completedFuture(null));
    producer.open(Duration.ZERO);
    return producer;
  }

  /** Returns the client, or one of the producers and builders that it hands out. */
  private Object scripted(Class<?> type) {
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "getPartitionsForTopic" -> CompletableFuture.completedFuture(List.of(TOPIC));
              case "createAsync" -> CompletableFuture.completedFuture(scripted(Producer.class));
              case "flushAsync" -> CompletableFuture.completedFuture(null);
              case "getLastSequenceId" -> STORED;
              case "sequenceId" -> {
                sequenceIds.add((Long) arguments[0]);
                yield proxy;
              }
              case "sendAsync" -> {
                published++;
                yield response.get();
              }
              default -> scripted(method.getReturnType());
            });
  }
}
