package com.babelqueue.connect.contract;

import static com.babelqueue.connect.contract.SourceTest.IN_FLIGHT;
import static com.babelqueue.connect.contract.SourceTest.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConnectWorker;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TaskCounters;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.WorkerSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The scenarios of {@link SourceContract} for outages, back-pressure, pauses and stops. */
final class SourceFlow {

  /**
   * Below the locks of the brokers under test (a minute), so that only a hand-back can meet it, and
   * far above what one takes on a busy machine.
   */
  private static final Duration HAND_BACK_LIMIT = Duration.ofSeconds(30);

  /** Enough for a line with each of them to be seen. */
  static final int ATTEMPTS = 8;

  private final SourceContract contract;
  private final TestBroker broker;
  private final KafkaServer kafka;

  SourceFlow(SourceContract contract) {
    this.contract = contract;
    this.broker = contract.broker;
    this.kafka = contract.kafka;
  }

  /** However often the client tries, and whatever else logs in the worker. */
  void anOutageIsOneWarningInTheLog() throws Exception {
    broker.createQueue("quiet");
    contract.stage().createTopic("quiet");
    try (TcpProxy proxy =
            TcpProxy.to(broker.address().getHostString(), broker.address().getPort());
        TopicReader reader = contract.stage().kafka().reader("quiet")) {
      Map<String, String> settings =
          contract.settings(
              "quiet", new InetSocketAddress(InetAddress.getLoopbackAddress(), proxy.port()));
      settings.put("reconnect.backoff.max.ms", "500");
      contract.stage().rest().put("quiet", settings);
      broker.send("quiet", List.of(Envelopes.of(1)));
      reader.read(1, LIMIT);
      // The broker shows an acknowledgement before its response reaches the task.
      Await.until(
          "the task has settled it",
          LIMIT,
          () -> TaskCounters.of("quiet").get(contract.stage().worker(), "Settled").equals(1L));
      contract.awaitEmpty("quiet");
      int known = contract.stage().worker().warnings().size();

      proxy.hangUp();
      // An SQS task makes a dozen attempts before it reports an outage.
      Await.until(
          "the outage is noticed",
          LIMIT,
          () -> contract.stage().worker().warnings().size() > known);
      long before = proxy.connections();
      Await.until(
          "the broker is tried again and again",
          LIMIT,
          () -> proxy.connections() >= before + ATTEMPTS);
      proxy.accept();
      broker.send("quiet", List.of(Envelopes.of(2)));
      reader.read(2, LIMIT);

      List<String> warnings = contract.stage().worker().warnings();
      assertThat(warnings.subList(known, warnings.size()))
          .singleElement()
          .asString()
          .contains("lost its broker");
    }
    contract.stage().rest().delete("quiet");
  }

  /**
   * With the example for patterns, and with no more rights than the docs list. The task that gets
   * the new queue is the one that runs (SOURCE-11): another one would count from zero.
   */
  void aNewQueueThatFitsIsReadAndTheOthersGoOn() throws Exception {
    ConnectorExample example = ConnectorExample.read(broker.name() + "-source-pattern.json");
    Map<String, String> settings = example.settings();
    settings.putAll(broker.connection(broker.address()));
    settings.putAll(contract.listing(broker));
    List<String> rights = new ArrayList<>();
    for (String row : List.of("source", broker.name() + ".queues=orders-*")) {
      rights.addAll(LeastRights.of(broker.administrator().section(), row));
    }
    settings.putAll(broker.administrator().login(rights));
    settings.put("queues.refresh.ms", "500");
    settings.put("tasks.max", "1");
    broker.createQueue("orders-1");
    broker.send("orders-1", Envelopes.range(0, 50));
    assertThat(contract.rest().validate(settings.get("connector.class"), settings)).isEmpty();
    contract.rest().put(example.name(), settings);
    contract.read("orders-1", 50);

    broker.createQueue("orders-2");
    broker.send("orders-2", Envelopes.range(0, 50));
    broker.send("orders-1", Envelopes.range(50, 100));

    for (Map.Entry<String, Integer> queue : Map.of("orders-1", 100, "orders-2", 50).entrySet()) {
      contract.read(queue.getKey(), queue.getValue());
      contract.awaitEmpty(queue.getKey());
      assertThat(contract.readToEnd(queue.getKey()))
          .extracting(Envelopes::number)
          .containsExactlyInAnyOrderElementsOf(
              IntStream.range(0, queue.getValue()).boxed().toList());
    }
    TaskCounters counters = TaskCounters.of(example.name());
    Await.until("all are counted", LIMIT, () -> (Long) counters.get("Acknowledged") >= 150);
    assertThat(counters.get("Acknowledged")).as("records of one task").isEqualTo(150L);
    assertThat(counters.get("ConnectionsLost")).isEqualTo(0L);
    contract.rest().delete(example.name());
  }

  void noMoreIsInFlightThanTheSettingAllows() throws Exception {
    int count = 3 * IN_FLIGHT;
    connectWithSilentKafka("bounded", count);

    Await.until(
        "the slots are taken",
        LIMIT,
        () -> broker.ready("bounded") <= count - contract.surelyInFlight());
    assertThat(broker.ready("bounded")).isGreaterThanOrEqualTo(count - IN_FLIGHT);
    stopConnector("bounded");

    assertThat(broker.take("bounded", count, LIMIT)).as("handed back").hasSize(count);
    contract.rest().delete("bounded");
  }

  void whatAStopHandsBackIsThereForOthersBeforeItsLockEnds() throws Exception {
    // No more than there are slots: whatever another consumer gets had been in flight.
    int count = contract.surelyInFlight();
    connectWithSilentKafka("held", count);
    Await.until("all of them are taken", LIMIT, () -> broker.ready("held") == 0);
    stopConnector("held");

    assertThat(broker.take("held", count, HAND_BACK_LIMIT)).hasSize(count);
    contract.rest().delete("held");
  }

  /**
   * Connect cancels a task that does not stop in time, and its producer then reports each unsent
   * record like one that Kafka refused (CONNECT-2).
   */
  void aStopWhileKafkaIsSilentAcknowledgesNothingAlthoughErrorsAreTolerated() throws Exception {
    broker.createQueue("cancelled");
    kafka.createTopic("cancelled", 1, Map.of());
    broker.send("cancelled", Envelopes.range(0, 10));
    Map<String, String> settings = withSilentKafka("cancelled");
    settings.put("errors.tolerance", "all");
    settings.put("dropped.records", "settle");

    try (ConnectWorker impatient =
        ConnectWorker.start(
            WorkerSettings.of(kafka)
                .withPlugin(PluginJar.underTest())
                .withProperty("task.shutdown.graceful.timeout.ms", "200")
                .withProperty("offset.flush.timeout.ms", "3000"))) {
      impatient.rest().put("cancelled", settings);
      Await.until(
          "Connect has records",
          LIMIT,
          () ->
              broker.ready("cancelled") == 0
                  && (Long) TaskCounters.of("cancelled").get("Received") == 10);
      impatient.rest().delete("cancelled");

      assertThat(broker.take("cancelled", 10, Duration.ofSeconds(90))).hasSize(10);
    }
  }

  /** A producer that waits for a batch that never fills: Kafka stays silent, as in an outage. */
  private void connectWithSilentKafka(String queue, int messages) throws Exception {
    broker.createQueue(queue);
    kafka.createTopic(queue, 1, Map.of());
    broker.send(queue, Envelopes.range(0, messages));
    contract.rest().put(queue, withSilentKafka(queue));
    contract.rest().awaitRunning(queue, 1, LIMIT);
  }

  private Map<String, String> withSilentKafka(String queue) {
    Map<String, String> settings = contract.settings(queue, broker.address());
    settings.put("producer.override.linger.ms", "600000");
    settings.put("producer.override.batch.size", "16000000");
    settings.put("producer.override.delivery.timeout.ms", "1200000");
    return settings;
  }

  private void stopConnector(String name) throws Exception {
    contract.rest().stop(name);
    contract.rest().awaitState(name, "STOPPED", 0, LIMIT);
  }

  void nothingIsReceivedWhilePaused() throws Exception {
    contract.connect("paused");
    broker.send("paused", List.of(Envelopes.of(0)));
    contract.read("paused", 1);
    contract.awaitEmpty("paused");
    contract.rest().pause("paused");
    contract.rest().awaitState("paused", "PAUSED", 1, LIMIT);

    // Connect tells a task nothing of a pause; it is felt when polls stop. What was received until
    // then keeps its session, where the queue has sessions.
    Await.until(
        "the task feels the pause",
        LIMIT,
        () -> TaskCounters.of("paused").get("Intake").equals("paused"));
    // A probe that another consumer gets shows that the connector has let go of the queue.
    int probes = 0;
    boolean free = false;
    for (; !free && probes < 30; probes++) {
      broker.send("paused", List.of(Envelopes.of(1_000 + probes)));
      // Longer each time: a busy machine takes seconds to connect.
      free = !broker.take("paused", 1, Duration.ofSeconds(2 + probes)).isEmpty();
    }
    assertThat(free).as("another consumer gets what the paused connector leaves").isTrue();
    broker.send("paused", Envelopes.range(1, 21));
    // Probes that came too late may be among them.
    List<String> missing = new ArrayList<>(Envelopes.range(1, 21));
    while (!missing.isEmpty()) {
      List<NativeMessage> taken = broker.take("paused", missing.size(), LIMIT);
      assertThat(taken).hasSameSizeAs(missing);
      taken.forEach(message -> missing.remove(message.text()));
    }

    contract.rest().resume("paused");
    broker.send("paused", Envelopes.range(21, 31));
    try (TopicReader reader = kafka.reader("paused")) {
      List<Integer> numbers = new ArrayList<>();
      reader.readUntil(
          all -> {
            numbers.clear();
            all.forEach(record -> numbers.add(Envelopes.number(record)));
            return numbers.contains(30);
          },
          LIMIT);
      assertThat(numbers).doesNotContainAnyElementsOf(IntStream.range(1, 21).boxed().toList());
    }
    contract.awaitEmpty("paused");
    contract.rest().delete("paused");
  }
}
