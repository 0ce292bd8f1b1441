package com.babelqueue.connect.commandline;

import static com.babelqueue.connect.allbrokers.BridgeCluster.LIMIT;
import static com.babelqueue.connect.commandline.FieldBroker.MATCHED;
import static com.babelqueue.connect.commandline.FieldBroker.NAMED;
import static com.babelqueue.connect.commandline.FieldBroker.SHIPPING;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.allbrokers.JsonTrees;
import com.babelqueue.connect.allbrokers.ProductionSite;
import com.babelqueue.connect.commandline.FieldBroker.Role;
import com.babelqueue.connect.harness.Administrator;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.RecordText;
import com.babelqueue.connect.harness.TopicReader;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.assertj.core.api.AutoCloseableSoftAssertions;
import tools.jackson.databind.JsonNode;

/**
 * What a user does first: {@code init}, {@code check}, {@code apply} and {@code status} for a named
 * source and a wildcard that write one topic, and for a sink of that topic. Each of the broker's
 * lists of hosts gets a round of messages, and the first round ends with its failover. One test
 * thread.
 */
final class FieldScenario {
  /** The messages of each queue in a round. */
  private static final int BATCH = 10;

  private static final int TRAFFIC_BATCH = 200;
  private static final int TRAFFIC_BATCHES = 3;

  private final AutoCloseableSoftAssertions softly = new AutoCloseableSoftAssertions();
  private final Map<Role, Map<String, String>> files = new EnumMap<>(Role.class);
  private final List<String> sent = new ArrayList<>();
  private final List<String> shipped = new ArrayList<>();
  private final ProductionSite site;
  private final FieldBroker broker;
  private final String topic;
  private final List<String> kafkaHosts;
  private final List<Map<String, String>> brokerHosts;

  private boolean exactlyOnce;
  private boolean duplicatesAllowed;
  private int lastNumber;

  /** How many of the worker's warnings are from before, or from a failover. */
  private int excusedWarnings;

  /** The topic also names the connectors, so each scenario of a site needs its own. */
  FieldScenario(ProductionSite site, FieldBroker broker, String topic) {
    this.site = site;
    this.broker = broker;
    this.topic = topic;
    kafkaHosts = FieldBroker.withOneDown(site.kafka.bootstrapServers());
    brokerHosts = broker.hostLists();
    excusedWarnings = site.worker.warnings().size();
  }

  /** Allows no duplicate even in a failover. The worker must support exactly-once. */
  FieldScenario exactlyOnce() {
    exactlyOnce = true;
    return this;
  }

  /** Returns how many messages went from queue to queue. */
  int run() throws Exception {
    try (softly) {
      try {
        play();
      } catch (Exception | AssertionError e) {
        // The facts and warnings that were collected so far often explain it.
        softly.fail("The scenario has ended early: " + e, e);
        assertNoWarningIsLogged();
      } finally {
        site.worker.rest().connectors().forEach(site.worker.rest()::delete);
      }
    }
    return sent.size();
  }

  private void play() throws Exception {
    site.kafka.createTopic(topic, ProductionSite.PARTITIONS, Map.of());
    site.kafka.createTopic(topic + ".dlq", 1, Map.of());
    site.kafka.createTopic(topic + ".sink.dlq", 1, Map.of());
    List<String> deadLetters = bodies(BATCH);
    broker.client().send(broker.deadLetterQueue(), deadLetters);
    for (Role role : Role.values()) {
      files.put(role, init(role));
    }

    listHosts(0);
    send(BATCH);
    check();
    apply();
    assertArrival();
    if (broker.failover().isPresent()) {
      killUnderTraffic(broker.failover().orElseThrow());
    }

    for (int round = 1; round < brokerHosts.size(); round++) {
      listHosts(round);
      apply();
      if (round == 1 && broker.failover().isPresent()) {
        // Only now, since a task that stops sums up the warnings that it has held back.
        excusedWarnings = site.worker.warnings().size();
      }
      send(BATCH);
      assertArrival();
    }

    status();
    assertNoWarningIsLogged();
    assertThat(take(broker.deadLetterQueue(), BATCH)).as("dead letters").isEqualTo(deadLetters);
    if (!duplicatesAllowed) {
      assertThat(broker.client().ready(SHIPPING)).as("surplus messages").isZero();
    }
  }

  private Map<String, String> init(Role role) throws Exception {
    List<String> words =
        new ArrayList<>(
            List.of(
                "init",
                role.direction,
                broker.client().name(),
                "--queue=" + role.queue,
                "--topic=" + topic,
                "--name=" + topic + "-" + role));
    Map<String, String> settings = new HashMap<>(broker.settings(role));
    settings.putAll(hosts(role, 0));
    if (role == Role.SINK && exactlyOnce) {
      settings.put("delivery.guarantee", "effectively-once");
    } else if (exactlyOnce) {
      words.addAll(List.of("--exactly-once", "--unique-ids=yes"));
    }
    if (role != Role.SINK && broker.failover().isPresent()) {
      // So that a small backlog outlasts the moment of the kill.
      settings.put("max.in.flight.messages", "20");
    }
    settings.forEach((key, value) -> words.add("--set=" + key + "=" + value));
    return site.init(words);
  }

  private Map<String, String> hosts(Role role, int round) {
    Map<String, String> hosts = new HashMap<>(brokerHosts.get(round));
    hosts.put("kafka.bootstrap.servers", kafkaHosts(round));
    if (round > 0) {
      // Not at first, since check does not describe the topics of a file with this override.
      String client = role == Role.SINK ? "consumer" : "producer";
      hosts.put(client + ".override.bootstrap.servers", kafkaHosts(round));
    }
    if (role != Role.SINK) {
      hosts.keySet().removeIf(key -> key.startsWith("idempotency."));
    }
    return hosts;
  }

  private String kafkaHosts(int round) {
    return kafkaHosts.get(round % kafkaHosts.size());
  }

  private void listHosts(int round) {
    files.forEach((role, file) -> file.putAll(hosts(role, round)));
    site.useBootstrapServers(kafkaHosts(round));
  }

  private void check() throws Exception {
    String skipped = broker.deadLetterQueue() + " skipped";
    assertFacts(Role.NAMED_SOURCE, broker.fact(NAMED, BATCH));
    assertFacts(Role.WILDCARD_SOURCE, broker.fact(MATCHED, BATCH), skipped);
    assertFacts(Role.SINK, broker.fact(SHIPPING, 0));
  }

  private void assertFacts(Role role, String... facts) throws Exception {
    JsonNode report = site.report(files.get(role));
    System.out.println(report);
    for (String findings : List.of("problems", "warnings", "notes", "unchecked")) {
      softly.assertThat(report.required(findings)).as("%s of %s", findings, role).isEmpty();
    }
    JsonNode description = report.at("/descriptions/0");
    softly
        .assertThat(description.path("queues").valueStream().map(FieldScenario::fact))
        .as("queues of %s", role)
        .containsExactlyInAnyOrder(facts);
    softly
        .assertThat(description.at("/topics/0/partitions").asInt())
        .as("partitions in the description of %s", role)
        .isEqualTo(ProductionSite.PARTITIONS);
  }

  private static String fact(JsonNode queue) {
    // A Pulsar topic has the number in its subscription.
    String waiting = queue.findPath("waiting").asString();
    return String.join(" ", queue.path("name").asString(), queue.path("state").asString(), waiting)
        .strip();
  }

  private void apply() throws Exception {
    String printed = site.apply(List.copyOf(files.values()));
    softly.assertThat(printed).as("what apply prints").doesNotContainIgnoringCase("warning");
  }

  private void status() throws Exception {
    for (Role role : Role.values()) {
      JsonNode status = JsonTrees.read(site.status(files.get(role).get("name")));
      System.out.println(status);
      JsonNode connector = status.at("/connectors/0");
      softly.assertThat(status.path("healthy").asBoolean()).as("health of %s", role).isTrue();
      softly.assertThat(connector.path("flow").asString()).as("%s", role).isIn("flowing", "idle");
      softly.assertThat(connector.required("warnings")).as("warnings of %s", role).isEmpty();
      softly
          .assertThat(
              connector.at("/skipped_queues/0/queues").valueStream().map(JsonNode::asString))
          .as("queues that %s skips", role)
          .isEqualTo(role == Role.WILDCARD_SOURCE ? List.of(broker.deadLetterQueue()) : List.of());
    }
  }

  private void killUnderTraffic(Administrator.Step failover) throws Exception {
    assertNoWarningIsLogged();
    send(TRAFFIC_BATCH);
    Await.until("the sink is sending", LIMIT, () -> broker.client().ready(SHIPPING) > 0);
    for (int i = 1; i < TRAFFIC_BATCHES; i++) {
      send(TRAFFIC_BATCH);
    }
    assertThat(broker.client().unsettled(MATCHED)).as("backlog at the kill").isPositive();

    failover.run();

    duplicatesAllowed = !exactlyOnce;
    assertArrival();
  }

  private void send(int count) throws Exception {
    for (String queue : List.of(NAMED, MATCHED)) {
      List<String> bodies = bodies(count);
      broker.client().send(queue, bodies);
      sent.addAll(bodies);
    }
  }

  private List<String> bodies(int count) {
    return Stream.generate(() -> broker.body(++lastNumber)).limit(count).toList();
  }

  /** Everything that was sent has left its queue, and is in the topic and in the sink's queue. */
  private void assertArrival() throws Exception {
    try (TopicReader reader = site.kafka.committedReader(topic)) {
      reader.readUntil(records -> missingIn(values(records)).isEmpty(), LIMIT);
      assertAllSent("the topic", values(reader.readToEnd(LIMIT)));
    }
    while (!missingIn(shipped).isEmpty()) {
      List<String> more = take(SHIPPING, missingIn(shipped).size());
      assertThat(more).as("the sink's messages, of which %s came", shipped.size()).isNotEmpty();
      shipped.addAll(more);
    }
    assertAllSent("the sink's queue", shipped);
    for (String queue : List.of(NAMED, MATCHED)) {
      Await.until(queue + " is empty", LIMIT, () -> broker.client().unsettled(queue) == 0);
    }
    System.out.printf("%s: %s sent, %s shipped%n", topic, sent.size(), shipped.size());
  }

  private void assertAllSent(String place, List<String> found) {
    assertThat(missingIn(found)).as("missing in %s", place).isEmpty();
    assertThat(found).as(place).isSubsetOf(sent);
    if (!duplicatesAllowed) {
      assertThat(found).as(place).doesNotHaveDuplicates();
    }
  }

  private Set<String> missingIn(Collection<String> found) {
    Set<String> missing = new HashSet<>(sent);
    found.forEach(missing::remove);
    return missing;
  }

  private static List<String> values(List<ConsumerRecord<byte[], byte[]>> records) {
    return records.stream().map(record -> RecordText.text(record.value())).toList();
  }

  private List<String> take(String queue, int count) throws Exception {
    return broker.client().take(queue, count, LIMIT).stream().map(NativeMessage::text).toList();
  }

  /**
   * Allows the line that names the skipped dead-letter queue, as the manual promises it, and
   * Connect's own about a request that came during a rebalance.
   */
  private void assertNoWarningIsLogged() {
    softly
        .assertThat(site.worker.warnings().stream().skip(excusedWarnings))
        .as("warnings in the worker's log")
        .filteredOn(line -> !line.matches(".* SkippedQueues .*" + broker.deadLetterQueue() + ".*"))
        .filteredOn(line -> !line.contains(" ConnectExceptionMapper "))
        .isEmpty();
  }
}
