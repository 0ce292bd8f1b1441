package com.babelqueue.connect.sink.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.testbroker.rabbitmq.AmazonMqProfile;
import com.rabbitmq.client.GetResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Delays are kept or refused, never dropped. The plugin behind {@code rabbitmq.delay=exchange} is
 * not part of every installation, so only what is published to its exchange is seen here.
 */
@SystemTest
class RabbitMqDelayTest extends SenderFixture {
  @Test
  void withoutASettingADelayIsRejectedAndNoDelayIsNone() throws Exception {
    broker.createQueue(queue);
    open(Map.of());
    SendProbe delayed = delayed(1, 1);
    SendProbe none = delayed(2, 0);
    SendProbe past = delayed(3, -5);

    send(delayed, none, past);

    assertThat(kinds(List.of(delayed, none, past)))
        .containsExactly(Kind.REJECTED, Kind.SENT, Kind.SENT);
    assertThat(outcome(delayed).reason()).isEqualTo("delay");
    assertThat(bodies(queue, 2)).containsExactly(Envelopes.of(2), Envelopes.of(3));
  }

  @Test
  void aDelayQueueKeepsMessagesAndGivesThemToTheQueue() throws Exception {
    broker.createQueue(queue);
    open(Map.of("rabbitmq.delay", "queue"));
    SendProbe soon = delayed(1, 300);
    SendProbe late = delayed(2, 600_000);
    SendProbe now = probe(3);

    send(soon, late, now);

    assertThat(kinds(List.of(soon, late, now))).containsOnly(Kind.SENT);
    assertThat(bodies(queue, 2)).containsExactlyInAnyOrder(Envelopes.of(1), Envelopes.of(3));
    assertThat(broker.ready(queue + ".delay.600000")).isEqualTo(1);
    // Equal to what the contract says of it, or the broker would refuse to declare it again.
    channel.queueDeclare(queue + ".delay.300", true, false, false, releasedArguments(300));
    assertThat(broker.ready(queue + ".delay.300")).isZero();
  }

  @Test
  void aQuorumDelayQueueKeepsWhatAFullQueueRefuses() throws Exception {
    broker.retryDeadLettersQuickly();
    broker.createQueue(queue, Map.of("x-max-length", 10, "x-overflow", "reject-publish"));
    open(Map.of("rabbitmq.delay", "quorum"));
    List<SendProbe> probes = IntStream.range(0, 100).mapToObj(n -> delayed(n, 50)).toList();

    sender.send(List.copyOf(probes));

    assertThat(kinds(probes)).containsOnly(Kind.SENT);
    Await.until("all are due", LIMIT, () -> broker.ready(queue + ".quorum.delay.50") == 0);
    Set<String> missing = new HashSet<>(IntStream.range(0, 100).mapToObj(Envelopes::of).toList());
    // RabbitMQ may deliver one twice.
    Await.until(
        "all have arrived",
        LIMIT,
        () -> {
          bodies(queue, (int) broker.ready(queue)).forEach(missing::remove);
          return missing.isEmpty();
        });
  }

  @Test
  void aDelayedMessageIsOtherwiseTheSame() throws Exception {
    broker.createQueue(queue);
    open(Map.of("rabbitmq.delay", "queue"));
    SendProbe probe =
        SendProbe.of(
            SendProbe.envelope(queue, Envelopes.of(1).getBytes(UTF_8))
                // As a source would carry it: text where the broker expects a list.
                .headers(List.of(new NativeHeader("x-death", "[]")))
                .delay(Duration.ofMillis(50))
                .build());

    send(probe);

    GetResponse message = broker.receive(queue, 1, LIMIT).getFirst();
    assertThat(message.getBody()).asString(UTF_8).isEqualTo(Envelopes.of(1));
    assertThat(message.getProps().getType()).isEqualTo("urn:babel:orders:created");
    assertThat(message.getProps().getExpiration()).isNull();
    assertThat(message.getProps().getHeaders()).containsEntry("x-attempts", 0);
  }

  /** Whatever deletes them, such as an x-expires of theirs: what follows had no route for good. */
  @ParameterizedTest
  @ValueSource(strings = {"fixed", "${topic}"})
  void queuesThatHaveGoneAreDeclaredAgain(String template) throws Exception {
    String name = template.equals("fixed") ? queue : template;
    open(
        Map.of(
            "rabbitmq.queue", name, "rabbitmq.queue.declare", "active", "rabbitmq.delay", "queue"));
    List<SendProbe> first = List.of(probe(1), delayed(2, 600_000));
    sender.send(List.copyOf(first));
    assertThat(kinds(first)).containsOnly(Kind.SENT);
    channel.queueDelete(queue);
    channel.queueDelete(queue + ".delay.600000");
    List<SendProbe> refused = List.of(probe(3), delayed(4, 600_000));
    sender.send(List.copyOf(refused));
    assertThat(kinds(refused)).containsOnly(Kind.UNROUTABLE);

    List<SendProbe> again = List.of(probe(3), delayed(4, 600_000));
    sender.send(List.copyOf(again));

    assertThat(kinds(again)).containsOnly(Kind.SENT);
    assertThat(bodies(queue, 1)).containsExactly(Envelopes.of(3));
    assertThat(broker.ready(queue + ".delay.600000")).isEqualTo(1);
  }

  @Test
  void thereAreNoMoreDelayQueuesThanTheSettingSays() throws Exception {
    broker.createQueue(queue);
    open(Map.of("rabbitmq.delay", "queue", "rabbitmq.delay.queues.max", "2"));
    SendProbe first = delayed(1, 600_001);
    SendProbe second = delayed(2, 600_002);
    SendProbe third = delayed(3, 600_003);
    SendProbe again = delayed(4, 600_001);

    send(first, second, third, again);

    assertThat(kinds(List.of(first, second, third, again)))
        .containsExactly(Kind.SENT, Kind.SENT, Kind.REJECTED, Kind.SENT);
    assertThat(outcome(third).reason()).isEqualTo("delay");
    assertThat(outcome(third).detail()).contains("rabbitmq.delay.queues.max");
  }

  @Test
  void aDelayThatTheBrokerCannotKeepIsRejected() throws Exception {
    broker.createQueue(queue);
    broker.createQueue(queue + ".delay.600000", Map.of("x-message-ttl", 1));
    open(Map.of("rabbitmq.queue", "${topic}", "rabbitmq.delay", "queue"));
    SendProbe tooLong = delayed(1, 1L << 32);
    SendProbe otherQueue = delayed(2, 600_000);
    SendProbe nowhere = delayed("nowhere", 3, 600_000);
    SendProbe longest = delayed(4, (1L << 32) - 1 - Duration.ofHours(2).toMillis());

    send(tooLong, otherQueue, nowhere, longest, probe(5));

    assertThat(kinds(List.of(tooLong, otherQueue, nowhere, longest)))
        .containsExactly(Kind.REJECTED, Kind.REJECTED, Kind.REJECTED, Kind.SENT);
    for (SendProbe rejected : List.of(tooLong, otherQueue, nowhere)) {
      assertThat(outcome(rejected).reason()).isEqualTo("delay");
    }
    assertThat(bodies(queue, 1)).containsExactly(Envelopes.of(5));
    assertThat(isIntact()).isTrue();
  }

  @Test
  void aDelayExchangeGetsTheDelayInItsHeaderAndTheQueueIsBoundToIt() throws Exception {
    broker.createQueue(queue);
    String delaying = queue + "-delaying";
    channel.exchangeDeclare(delaying, "direct", true);
    open(
        Map.of(
            "rabbitmq.delay",
            "exchange",
            "rabbitmq.delay.exchange",
            delaying,
            // Its type is not asked for, so that this broker without the plugin will do.
            "rabbitmq.queue.declare",
            "none"));
    SendProbe delayed = delayed(1, 1_500);
    SendProbe plain = probe(2);

    send(delayed, plain);

    assertThat(kinds(List.of(delayed, plain))).containsOnly(Kind.SENT);
    List<GetResponse> messages = broker.receive(queue, 2, LIMIT);
    GetResponse first = messages.get(0);
    assertThat(first.getEnvelope().getExchange()).isEqualTo(delaying);
    assertThat(first.getProps().getHeaders())
        .containsEntry("x-delay", 1_500L)
        .containsEntry("x-attempts", 0);
    assertThat(messages.get(1).getEnvelope().getExchange()).isEmpty();
    assertThat(messages.get(1).getProps().getHeaders()).doesNotContainKey("x-delay");
  }

  /**
   * Amazon MQ lets a quorum queue pass for the classic one that the sink declares. A policy scales
   * the two hours down to 8 s, and each reconnect stands for the hourly declaration.
   */
  @ParameterizedTest
  @ValueSource(strings = {"none", "quorum", "quorum without substitute"})
  void onAmazonMqNoDelayQueueExpiresWithMessagesInIt(String released) throws Exception {
    try (AmazonMqProfile amazon = AmazonMqProfile.start()) {
      amazon.createQueue(queue);
      openWithPermissionFor(released.endsWith("without substitute") ? "1000" : "[0-9]+");
      amazon.setPolicy("^" + queue + "\\.delay", 0, "{\"expires\":8000}");
      if (!released.equals("none")) {
        declareAsReleased(1_000, "quorum");
      }
      // This queue expires just after a delay queue that nothing renews.
      amazon.createQueue(queue + "-unused", Map.of("x-expires", 9_000));

      int count = 0;
      while (exists(queue + "-unused")) {
        sendOverANewConnection(delayed(count++, 1_000));
      }

      Await.until("no message waits", LIMIT, () -> waiting(1_000) == 0);
      assertThat(broker.receive(queue, count, Duration.ofSeconds(10)))
          .extracting(message -> new String(message.getBody(), UTF_8))
          .containsExactlyInAnyOrderElementsOf(Envelopes.range(0, count));
    }
  }

  /** A message that is fetched and requeued when it is due arrives behind later ones. */
  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void aClassicDelayQueueKeepsItsNameAndIsNeverFetchedFrom(boolean onAmazonMq, boolean released)
      throws Exception {
    broker.createQueue(queue);
    if (released) {
      channel.queueDeclare(queue + ".delay.600000", true, false, false, releasedArguments(600_000));
    }

    sendSixFromThreeTasks(onAmazonMq);

    assertThat(exists(queue + ".delay.0600000")).isFalse();
    List<GetResponse> waiting = broker.receive(queue + ".delay.600000", 6, LIMIT);
    assertThat(waiting)
        .extracting(message -> new String(message.getBody(), UTF_8))
        .isEqualTo(Envelopes.range(0, 6));
    assertThat(waiting).noneMatch(message -> message.getEnvelope().isRedeliver());
  }

  /** Messages fall due all the time, also during each of the task starts. */
  @Test
  void taskStartsKeepTheOrderOfDelayedMessagesOnADistantBroker() throws Exception {
    broker.createQueue(queue);
    int count = 0;
    try (TcpProxy distance = TcpProxy.to(broker.address())) {
      distance.delayAnswers(Duration.ofMillis(20));
      String uri = broker.sink(queue, distance.address()).get("rabbitmq.uri");
      for (int start = 0; start < 6; start++) {
        open(Map.of("rabbitmq.delay", "queue", "rabbitmq.uri", uri));
        List<SendProbe> probes = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
          probes.add(delayed(count++, 1_000));
          send(probes.get(i));
          // Paces the records; nothing is awaited.
          Thread.sleep(10);
        }
        assertThat(kinds(probes)).containsOnly(Kind.SENT);
        sender.close();
      }
    }

    assertThat(bodies(queue, count)).isEqualTo(Envelopes.range(0, count));
  }

  /** Each fetch counts as a delivery, and RabbitMQ would dead-letter the message after 20. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReleasedQuorumDelayQueueIsRenewedOnceAndGetsNoNewMessage(boolean onAmazonMq)
      throws Exception {
    String released = queue + ".delay.600000";
    broker.createQueue(queue);
    declareAsReleased(600_000, "quorum");
    broker.send(released, List.of("waiting"));

    sendSixFromThreeTasks(onAmazonMq);

    assertThat(broker.ready(released)).isOne();
    assertThat(broker.receive(released, 1, LIMIT).getFirst().getProps().getHeaders())
        .containsEntry("x-delivery-count", 1L);
    assertThat(bodies(queue + ".delay.0600000", 6)).isEqualTo(Envelopes.range(0, 6));
  }

  @Test
  void aReleasedSubstituteStaysInUseAndItsQuorumQueueIsNotFetchedFrom() throws Exception {
    broker.createQueue(queue);
    declareAsReleased(600_000, "quorum");
    broker.send(queue + ".delay.600000", List.of("first"));
    broker.createQueue(queue + ".delay.0600000", releasedArguments(600_000, "classic"));
    broker.send(queue + ".delay.0600000", List.of("second"));

    sendFromANewTask(delayed(0, 600_000), delayed(1, 600_000));

    assertThat(broker.ready(queue + ".delay.0600000")).isEqualTo(3);
    assertThat(
            broker
                .receive(queue + ".delay.600000", 1, LIMIT)
                .getFirst()
                .getEnvelope()
                .isRedeliver())
        .isFalse();
  }

  /** RabbitMQ closes the connection over a classic queue, so the message needs a second send. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void withoutClassicQueuesAQuorumDelayQueueIsUsedAndRenewed(boolean released) throws Exception {
    broker.createQueue(queue);
    if (released) {
      declareAsReleased(600_000, "quorum");
    }
    open(Map.of("rabbitmq.delay", "queue"));
    broker.allowClassicQueues(false);
    try {
      assertThatThrownBy(() -> send(delayed(0, 600_000)))
          .isInstanceOfSatisfying(BrokerException.class, e -> assertThat(e.isRetriable()).isTrue());

      sendOverANewConnection(delayed(0, 600_000));
      sendOverANewConnection(delayed(1, 50), delayed(2, 600_000));
    } finally {
      broker.allowClassicQueues(true);
    }

    assertThat(bodies(queue, 1)).containsExactly(Envelopes.of(1));
    assertThat(broker.receive(queue + ".delay.600000", 2, LIMIT))
        .extracting(message -> message.getEnvelope().isRedeliver())
        .containsExactly(true, false);
  }

  /** The guide's two remedies, and what happens without them. */
  @ParameterizedTest
  @CsvSource({"$, false, 5", "'', true, 5", "'', false, 1"})
  void aQueuesPolicyCanBeKeptOffItsDelayQueues(String anchor, boolean ownPolicy, int kept)
      throws Exception {
    broker.setPolicy("^" + queue + anchor, 0, "{\"max-length\":1,\"overflow\":\"drop-head\"}");
    if (ownPolicy) {
      broker.setPolicy(queue + ".*\\.delay\\.[0-9]+$", 100, "{\"overflow\":\"reject-publish\"}");
    }
    broker.createQueue(queue);
    open(Map.of("rabbitmq.delay", "quorum"));
    List<SendProbe> probes = IntStream.range(0, 5).mapToObj(n -> delayed(n, 600_000)).toList();

    sender.send(List.copyOf(probes));

    assertThat(kinds(probes)).containsOnly(Kind.SENT);
    assertThat(broker.ready(queue + ".quorum.delay.600000")).isEqualTo(kept);
  }

  /** The least permissions, for the delay queues whose names end in this pattern. */
  private void openWithPermissionFor(String delays) throws Exception {
    String delayQueues = "^" + queue + "\\.delay\\." + delays + "$";
    broker.addUser("delayer", "secret", delayQueues, "^amq\\.default$", delayQueues);
    String uri = settings(Map.of()).get("rabbitmq.uri").replaceFirst("//.*@", "//delayer:secret@");
    open(Map.of("rabbitmq.delay", "queue", "rabbitmq.uri", uri));
  }

  private void sendSixFromThreeTasks(boolean onAmazonMq) throws Exception {
    Optional<AmazonMqProfile> amazon =
        onAmazonMq ? Optional.of(AmazonMqProfile.start()) : Optional.empty();
    try {
      for (int number = 0; number < 6; number += 2) {
        sendFromANewTask(delayed(number, 600_000), delayed(number + 1, 600_000));
      }
    } finally {
      amazon.ifPresent(AmazonMqProfile::close);
    }
  }

  /** Sends the second message after a reconnect, which declares the delay queue again. */
  private void sendFromANewTask(SendProbe first, SendProbe second) throws Exception {
    open(Map.of("rabbitmq.delay", "queue"));
    sendOverANewConnection(first);
    sendOverANewConnection(second);
    sender.close();
  }

  /** The queue that 1.3.0 and 1.4.0 got from a virtual host with this default type. */
  private void declareAsReleased(int delayMs, String type) throws IOException {
    broker.createQueue(queue + ".delay." + delayMs, releasedArguments(delayMs, type));
  }

  private long waiting(int delayMs) throws IOException {
    long count = 0;
    for (String name : List.of(queue + ".delay." + delayMs, queue + ".delay.0" + delayMs)) {
      count += exists(name) ? broker.ready(name) : 0;
    }
    return count;
  }

  private void sendOverANewConnection(SendProbe... probes) throws Exception {
    sender.close();
    reopen();
    send(probes);
    assertThat(kinds(List.of(probes))).containsOnly(Kind.SENT);
  }

  private Map<String, Object> releasedArguments(int delayMs) {
    return Map.of(
        "x-message-ttl",
        delayMs,
        "x-expires",
        7_200_000 + delayMs,
        "x-dead-letter-exchange",
        "",
        "x-dead-letter-routing-key",
        queue);
  }

  private Map<String, Object> releasedArguments(int delayMs, String type) {
    Map<String, Object> arguments = new HashMap<>(releasedArguments(delayMs));
    arguments.put("x-queue-type", type);
    return arguments;
  }

  private static boolean exists(String name) {
    try {
      broker.channel().queueDeclarePassive(name);
      return true;
    } catch (IOException missing) {
      return false;
    }
  }

  private SendProbe delayed(int number, long ms) {
    return delayed(queue, number, ms);
  }

  private static SendProbe delayed(String destination, int number, long ms) {
    return SendProbe.of(
        SendProbe.envelope(destination, Envelopes.of(number).getBytes(UTF_8))
            .delay(Duration.ofMillis(ms))
            .build());
  }
}
