package com.babelqueue.connect.sink.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.pulsar.EncodedSchema;
import com.babelqueue.connect.broker.pulsar.SchemaHeader;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.sink.Send;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.PulsarClientException.AuthorizationException;
import org.apache.pulsar.client.api.PulsarClientException.InvalidMessageException;
import org.apache.pulsar.client.api.PulsarClientException.NotAllowedException;
import org.apache.pulsar.client.api.PulsarClientException.ProducerBlockedQuotaExceededException;
import org.apache.pulsar.client.api.PulsarClientException.ProducerBusyException;
import org.apache.pulsar.client.api.PulsarClientException.TopicTerminatedException;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SchemaSerializationException;
import org.apache.pulsar.common.schema.SchemaInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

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
  private final List<Integer> sendTimeouts = new ArrayList<>();
  private int timeoutFactor;
  private int created;

  /** How the cluster responds to each message. */
  private Supplier<CompletableFuture<MessageId>> response =
      () -> CompletableFuture.completedFuture(MessageId.earliest);

  /** How the cluster responds to a new producer. */
  private CompletableFuture<Object> creation =
      CompletableFuture.completedFuture(scripted(Producer.class));

  private String destination = "${header.topic}";
  private final List<BrokerException> losses = new ArrayList<>();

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
  void keepsTheProducersOfAThousandTopics() throws Exception {
    SendingSession session = session();

    for (int round = 0; round < 2; round++) {
      session.send(
          IntStream.range(0, 1_000)
              .<Send>mapToObj(i -> SendProbe.of(TOPIC + i, new byte[1], List.of()))
              .toList());
    }

    assertThat(published).isEqualTo(2_000);
    assertThat(created).isEqualTo(1_000);
  }

  @Test
  void keepsTheSessionAndTheOrderIfOneTopicTimesOut() throws Exception {
    SendingSession session = session();
    response = () -> CompletableFuture.failedFuture(new PulsarClientException("no response"));
    SendProbe failed = record(5);
    SendProbe behind = record(6);
    session.send(List.of(failed, behind));
    assertThat(losses).isEmpty();
    assertThat(List.of(kind(failed), kind(behind))).containsOnly(Kind.UNAVAILABLE);

    response = () -> CompletableFuture.completedFuture(MessageId.earliest);
    SendProbe beforeTheEngineKnew = record(7);
    SendProbe other = SendProbe.of(TOPIC + 2, new byte[1], List.of());
    session.send(List.of(beforeTheEngineKnew, other));

    assertThat(kind(beforeTheEngineKnew)).isEqualTo(Kind.RETRY);
    assertThat(kind(other)).isEqualTo(Kind.SENT);
    assertThat(published).isEqualTo(2);
    assertThat(session.probe().get(1, TimeUnit.MINUTES)).isNotNull();
  }

  @Test
  void doublesTheTimeoutOfATopicThatKeepsTimingOut() throws Exception {
    timeoutFactor = 1;
    SendingSession session = session();
    response = () -> CompletableFuture.failedFuture(new PulsarClientException("no response"));

    for (int call = 0; call < 20 && sendTimeouts.size() < 5; call++) {
      session.send(List.of(record(5)));
    }

    assertThat(sendTimeouts).containsExactly(22_500, 45_000, 90_000, 180_000, 180_000);
  }

  @Test
  void servesOtherTopicsWhileAProducerCannotBeCreated() throws Exception {
    SendingSession session = session();
    CompletableFuture<Object> created = creation;
    CompletableFuture<Object> unanswered = new CompletableFuture<>();
    creation = unanswered;
    SendProbe parked = record(5);
    session.send(List.of(parked));

    creation = created;
    SendProbe other = SendProbe.of(TOPIC + 2, new byte[1], List.of());
    session.send(List.of(other));
    assertThat(kind(other)).isEqualTo(Kind.SENT);
    assertThat(parked.isDone()).isFalse();

    unanswered.completeExceptionally(new PulsarClientException("no response"));
    assertThat(kind(parked)).isEqualTo(Kind.RETRY);
    session.send(List.of());
    SendProbe again = record(5);
    session.send(List.of(again));
    assertThat(kind(again)).isEqualTo(Kind.UNAVAILABLE);
    assertThat(losses).isEmpty();
  }

  static List<NativeHeader> malformedHeaders() {
    return List.of(
        new NativeHeader("broken", "\ud800"),
        new NativeHeader(SchemaHeader.HEADER.name(), "no schema"));
  }

  @ParameterizedTest
  @MethodSource("malformedHeaders")
  void sendsNothingPastARecordThatIsYetToBeDeadLettered(NativeHeader header) throws Exception {
    SendProbe malformed = record(6, header);

    List<Kind> outcomes = send(open(NAMED, true), record(5), malformed, record(7));

    assertThat(outcomes).containsExactly(Kind.SENT, Kind.REJECTED, Kind.RETRY);
    assertThat(sequenceIds).containsExactly(5L);
  }

  static List<Arguments> refusals() {
    return List.of(
        Arguments.of(new ProducerBlockedQuotaExceededException("full"), Kind.REFUSED),
        Arguments.of(new TopicTerminatedException("terminated"), Kind.REJECTED),
        Arguments.of(new AuthorizationException("forbidden"), Kind.UNROUTABLE),
        Arguments.of(new SchemaSerializationException("does not fit"), Kind.REJECTED),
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

  @Test
  void blamesAMessageForItsSizeOnlyIfItWasSentAlone() throws Exception {
    response = () -> CompletableFuture.failedFuture(new InvalidMessageException("too large"));
    TopicProducer batching = open(NAMED, true);

    assertThat(send(batching, record(5))).containsExactly(Kind.RETRY);
    assertThat(batching.mayBatch()).isFalse();
    assertThat(send(open(NAMED, false), record(5))).containsExactly(Kind.REJECTED);
    assertThat(send(open(NAMED, true), record(5, "x".repeat(PulsarSinkConfig.BATCH_BYTES))))
        .containsExactly(Kind.REJECTED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"Exceeds max allowed delivery delay", "Encryption is required"})
  void sendsNothingPastAMessageThatAPolicyForbids(String refusal) throws Exception {
    response = () -> CompletableFuture.failedFuture(new NotAllowedException(refusal));

    assertThat(send(open(NAMED, false), record(5), record(6)))
        .containsExactly(Kind.REJECTED, Kind.RETRY);
  }

  @Test
  void retriesAMessageThatWasInFlightWhenItsProducerWasRetired() throws Exception {
    CompletableFuture<MessageId> inFlight = new CompletableFuture<>();
    response = () -> inFlight;
    TopicProducer producer = open(NAMED, true);
    SendProbe record = record(5);
    producer.send(List.of(record));

    assertThat(producer.retire()).isCompleted();
    inFlight.completeExceptionally(new TopicTerminatedException("terminated"));

    assertThat(kind(record)).isEqualTo(Kind.RETRY);
    assertThat(send(producer, record(6))).containsExactly(Kind.RETRY);
    assertThat(sequenceIds).containsExactly(5L);
  }

  /** The settings are at fault then, and every record would become a dead letter. */
  @Test
  void blamesNoRecordIfTheSinksOnlyTopicIsGone() throws Exception {
    destination = TOPIC;
    response = () -> CompletableFuture.failedFuture(new TopicTerminatedException("terminated"));
    SendProbe record = record(5);

    open(NAMED, true).send(List.of(record));
    assertThat(record.isDone()).isFalse();
    assertThat(losses).hasSize(1);

    creation = CompletableFuture.failedFuture(new TopicTerminatedException("terminated"));
    assertThatThrownBy(() -> begin(NAMED, true).awaitReady(Duration.ZERO))
        .isInstanceOf(BrokerException.class);
  }

  @Test
  void blamesNoRecordIfAProducerCannotBeCreatedInAnOutage() throws Exception {
    creation = CompletableFuture.failedFuture(new PulsarClientException("no response"));
    TopicProducer producer = begin(NAMED, true);

    assertThatThrownBy(() -> producer.awaitReady(Duration.ZERO))
        .isInstanceOf(BrokerException.class);
    assertThat(producer.isUnusable()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {TOPIC, "${header.topic}"})
  void retriesWhileThePreviousTaskStillHasTheProducersName(String topic) throws Exception {
    destination = topic;
    creation = CompletableFuture.failedFuture(new ProducerBusyException("in use"));
    TopicProducer producer = begin(NAMED, true);
    SendProbe record = record(5);

    producer.refuse(record, producer.awaitReady(Duration.ZERO).orElseThrow());

    assertThat(kind(record)).isEqualTo(Kind.RETRY);
  }

  /** The client begins a new batch for each schema. */
  @Test
  void sendsNoOtherSchemaBeforeThePreviousBatchIsConfirmed() throws Exception {
    response = CompletableFuture::new;
    TopicProducer producer = open(NAMED, true);
    SendProbe text = record(7, registered(producer, Schema.STRING.getSchemaInfo()));

    assertThatThrownBy(() -> producer.send(List.of(record(5), record(6), text)))
        .hasMessageContaining("no confirmation");
    assertThat(sequenceIds).containsExactly(5L, 6L);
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
        {"job":"urn:x","trace_id":"t","data":{"a":"%s"},"meta":{"schema_version":1},"attempts":0}\
        """;
    return SendProbe.of(TOPIC, envelope.formatted(data).getBytes(UTF_8), List.of(headers))
        .at("orders", offset);
  }

  /** Caches a schema as registered, which would need a connection, and returns its header. */
  @SuppressWarnings("unchecked")
  private static NativeHeader registered(TopicProducer producer, SchemaInfo schema)
      throws Exception {
    Object schemas = fieldOf(producer, "schemas");
    String header = SchemaHeader.write(schema);
    ((Map<String, TopicSchemas.Choice>) fieldOf(schemas, "known"))
        .put(header, new TopicSchemas.Choice(new EncodedSchema(schema), BodyCheck.NONE, null));
    return new NativeHeader(SchemaHeader.HEADER.name(), header);
  }

  private static Object fieldOf(Object owner, String name) throws Exception {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  private TopicProducer open(ProducerKey key, boolean batched) throws Exception {
    TopicProducer producer = begin(key, batched);
    assertThat(producer.awaitReady(Duration.ZERO)).isEmpty();
    return producer;
  }

  private TopicProducer begin(ProducerKey key, boolean batched) throws Exception {
    return TopicProducer.begin(session(), key, batched, 1, CompletableFuture.completedFuture(null));
  }

  private SendingSession session() throws Exception {
    PulsarSinkConfig config =
        new PulsarSinkConfig(
            Map.of(
                "name",
                "bridge",
                "pulsar.service.url",
                "pulsar://unused.invalid:6650",
                PulsarSinkConfig.TOPIC.key(),
                destination,
                PulsarSinkConfig.SCHEMA_VALIDATION.key(),
                "false"));
    Consumer<BrokerException> lost = losses::add;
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
            timeoutFactor);
    return (SendingSession) session;
  }

  /** Returns the client, or one of the producers and builders that it hands out. */
  private Object scripted(Class<?> type) {
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "getPartitionsForTopic" -> CompletableFuture.completedFuture(List.of(TOPIC));
              case "createAsync" -> {
                created++;
                yield creation;
              }
              case "flushAsync", "closeAsync" -> CompletableFuture.completedFuture(null);
              case "sendTimeout" -> {
                sendTimeouts.add((Integer) arguments[0]);
                yield proxy;
              }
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
