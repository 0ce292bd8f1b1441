package com.babelqueue.connect.sink.artemis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.artemis.ArtemisConnections;
import com.babelqueue.connect.broker.artemis.ConnectionLoss;
import com.babelqueue.connect.broker.questions.CheckKey;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.settings.PluginFindings;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.LeastRights;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.contract.SendProbe.Outcome;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.ClientTimeouts;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.qpid.jms.JmsConnection;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What is confirmed is in the queue that the user named, on a broker that creates addresses by use.
 * In names, {@code @} stands for a prefix of the test's own.
 */
@SystemTest
class NamedQueueTest {
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final String TEMPLATE = "${topic}";

  private static ArtemisTestBroker broker;
  private static InetSocketAddress prefixed;

  private final String own = "n" + System.nanoTime() + "-";
  private final AtomicLong ticker = new AtomicLong();
  private final Map<String, String> more = new HashMap<>();
  private ArtemisSender sender;

  @BeforeAll
  static void start() throws Exception {
    broker = ArtemisTestBroker.startEmbedded();
    prefixed = broker.listen("anycastPrefix=jms.queue.,queue://;multicastPrefix=jms.topic.");
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @BeforeEach
  void createQueues() throws Exception {
    create("@orders", "@orders", "ANYCAST");
    create("@billing", "@billing.in", "ANYCAST");
    create("@prices", "@prices.app", "MULTICAST");
    create("@prices", "@prices.other", "MULTICAST");
    create("@both", "@both.work", "ANYCAST");
    create("@both", "@both.audit", "MULTICAST");
  }

  @AfterEach
  void close() {
    if (sender != null) {
      sender.close();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "@billing.in, anycast, @billing.in",
    "@billing, anycast, @billing.in",
    "@billing::@billing.in, multicast, @billing.in",
    "@prices::@prices.app, anycast, @prices.app",
    "@both::@both.audit, anycast, @both.audit",
    "@both, anycast, @both.work",
    "@both, multicast, @both.audit",
    "topic://@prices, anycast, @prices.app @prices.other",
    "topic://@prices, multicast, @prices.app @prices.other",
    "queue://@orders, anycast, @orders",
    "queue://@orders, multicast, @orders",
    "queue://@billing.in, anycast, @billing.in"
  })
  void aMessageArrivesAndNothingIsCreated(String name, String type, String queues)
      throws Exception {
    List<String> before = broker.inventory(own);
    more.put("artemis.routing.type", type);
    assertThat(validate(name)).isEmpty();
    open(name);

    assertThat(send(name).kind()).isEqualTo(Kind.SENT);

    assertThat(filled()).isEqualTo(queues);
    assertThat(broker.inventory(own)).isEqualTo(before);
  }

  @ParameterizedTest
  @CsvSource({
    "@orders, multicast, artemis.routing.type=anycast",
    "@billing.in, multicast, @billing::@billing.in",
    "topic://@orders, anycast, queue://@orders",
    "@prices, anycast, topic://@prices",
    "@prices.app, anycast, @prices::@prices.app",
    "@prices.app, multicast, @prices::@prices.app",
    "@billing.in::@billing.in, anycast, @billing::@billing.in",
    "@orders::@billing.in, anycast, @billing::@billing.in"
  })
  void aRefusalSaysWhatWorks(String name, String type, String remedy) throws Exception {
    List<String> before = broker.inventory(own);
    more.put("artemis.routing.type", type);

    assertThatThrownBy(() -> validate(name)).hasMessageContaining(named(remedy));
    assertThatThrownBy(() -> open(name))
        .hasMessageContaining(named(remedy))
        .isInstanceOfSatisfying(BrokerException.class, e -> assertThat(e.isRetriable()).isFalse());
    open(TEMPLATE);
    Outcome routed = send(name);

    assertThat(routed)
        .extracting(Outcome::kind, Outcome::reason)
        .containsExactly(Kind.REJECTED, "destination");
    assertThat(routed.detail()).contains(named(remedy));
    assertThat(broker.inventory(own)).isEqualTo(before);
  }

  @ParameterizedTest
  @CsvSource({
    "jms.queue.@orders, @orders",
    "queue://@orders, @orders",
    "jms.queue.@billing.in, @billing.in",
    "jms.topic.@prices, @prices.app @prices.other"
  })
  void anAcceptorsPrefixIsUnderstood(String name, String queues) throws Exception {
    more.putAll(broker.connection(prefixed));
    assertThat(validate(name)).isEmpty();
    open(name);

    send(name);

    assertThat(filled()).isEqualTo(queues);
  }

  @Test
  void anotherAcceptorsPrefixIsAPartOfTheName() throws Exception {
    open("jms.queue.@orders");

    send("jms.queue.@orders");

    assertThat(broker.ready(named("jms.queue.@orders"))).isOne();
  }

  @Test
  void aQueueWithAPrefixInItsNameKeepsItsMessages() throws Exception {
    create("queue://@orders", "queue://@orders", "ANYCAST");
    open("queue://@orders");

    send("queue://@orders");

    assertThat(broker.ready(named("queue://@orders"))).isOne();
    assertThat(validate("queue://@orders"))
        .singleElement()
        .asString()
        .contains("(prefix included)");
  }

  @Test
  void aPrefixOpensNoWayToTheBrokersOwnAddresses() throws Exception {
    open(TEMPLATE);

    assertThat(send("topic://activemq.notifications").kind()).isEqualTo(Kind.REJECTED);
  }

  /** An earlier release has left that address behind. */
  @Test
  void anEmptyAddressOfTheQueuesNameTakesNothing() throws Exception {
    broker.session().createProducer(broker.session().createQueue(named("@billing.in"))).close();
    open(TEMPLATE);

    send("@billing.in");
    send("queue://@orders");

    assertThat(filled()).isEqualTo("@orders @billing.in");
  }

  @ParameterizedTest
  @ValueSource(strings = {"anycast", "multicast"})
  void aDivertKeepsDelivering(String type) throws Exception {
    broker.session().createProducer(broker.session().createQueue(named("@billing.in"))).close();
    broker.divert(named("@billing.in"), named("@orders"));
    more.put("artemis.routing.type", type);
    open("@billing.in");

    send("@billing.in");

    assertThat(filled()).isEqualTo("@orders");
  }

  @ParameterizedTest
  @CsvSource({
    "@billing, @billing.in, @orders @billing.in",
    "@billing, queue://@billing.in, @orders @billing.in",
    "@both, @both.work, @orders @both.work"
  })
  void anAddressesOnlyQueueIsReachedThroughItsDiverts(String address, String name, String queues)
      throws Exception {
    broker.copy(named(address), named("@orders"));
    open(name);

    send(name);

    assertThat(filled()).isEqualTo(queues);
  }

  /** Before 2.43, a message to {@code address::queue} skips diverts and other nodes. */
  @Test
  void theRouteToAnAddressesOnlyQueueIsThatAddress() throws Exception {
    ArtemisSinkConfig config = new ArtemisSinkConfig(settings(TEMPLATE));
    try (JmsConnection connection =
        new ArtemisConnections(config.broker(), "test")
            .open(factory -> {}, ConnectionLoss.IGNORED_LOSS)) {
      Routes routes = new Routes(config, connection, finding -> {});

      assertThat(routes.find(named("@billing.in"), 0).route().name()).isEqualTo(named("@billing"));
      assertThat(routes.find(named("@both.work"), 0).route().name()).isEqualTo(named("@both"));
      routes.endLookups();
    }
  }

  @Test
  void aQueueThatSharesItsAddressGetsEveryMessage() throws Exception {
    create("@billing", "@billing.eu", "ANYCAST");
    open("@billing.in");

    send("@billing.in");
    send("@billing.in");

    assertThat(broker.ready(named("@billing.in"))).isEqualTo(2);
  }

  @Test
  void aUserWhoMaySendOnlyToTheQueueNeedsNoPermissionForItsAddress() throws Exception {
    // The closest match counts alone, so the later user gets nothing on this address from #.
    broker.administrator().login(List.of(named("send @billing")));
    List<String> rights = lookupRights();
    rights.add(named("send @billing::@billing.in"));
    more.putAll(broker.administrator().login(rights));
    assertThatThrownBy(() -> open("@billing")).hasMessageContaining("SEND");
    open("@billing.in");

    send("@billing.in");

    assertThat(filled()).isEqualTo("@billing.in");
  }

  @ParameterizedTest
  @CsvSource({
    "@ordrs, does not exist",
    "@orders::@ordrs, does not exist",
    "topic://@evnts, no subscription"
  })
  void onlyATaskCreatesWhatIsMissing(String name, String finding) throws Exception {
    List<String> before = broker.inventory(own);

    assertThat(validate(name)).singleElement().asString().contains(finding);

    assertThat(broker.inventory(own)).isEqualTo(before);
    open(name);
    assertThat(send(name).kind()).isEqualTo(Kind.SENT);
    assertThat(broker.inventory(own)).hasSizeGreaterThan(before.size());
  }

  @Test
  void aTopicWithOnlyAWildcardSubscriptionIsNotSaidToDiscard() throws Exception {
    create("@news.#", "@all-news", "MULTICAST");

    assertThat(validate("topic://@news.eu"))
        .singleElement()
        .asString()
        .contains("has no subscription of its own on this node", "Unless a wildcard subscription")
        .doesNotContain("discards");
    open("topic://@news.eu");
    send("topic://@news.eu");

    assertThat(broker.ready(named("@all-news"))).isOne();
  }

  @Test
  void validationSaysWhenAQueueMayMissMessages() throws Exception {
    broker.createQueue(named("@eu"), named("@eu"), "ANYCAST", Map.of("filter-string", "eu = 1"));
    broker.createQueue(
        named("@live"), named("@live"), "ANYCAST", Map.of("purge-on-no-consumers", true));
    create("@orders", "@orders.second", "ANYCAST");

    assertThat(validate("@eu")).singleElement().asString().contains("filter");
    assertThat(validate("@live")).singleElement().asString().contains("purge-on-no-consumers");
    assertThat(validate("@orders")).singleElement().asString().contains(named("@orders::@orders"));
  }

  @Test
  void validationAsksWhichQueueAnAmbiguousNameMeans() throws Exception {
    create("@billing.in", "@audit", "ANYCAST");

    assertThat(validate("@billing.in"))
        .singleElement()
        .asString()
        .endsWith(named("Write @billing::@billing.in or @billing.in::@audit."));
  }

  @Test
  void aDisabledQueueIsWaitedFor() throws Exception {
    broker.createQueue(named("@off"), named("@off"), "ANYCAST", Map.of("enabled", false));
    open(TEMPLATE);

    assertThat(send("@off").kind()).isEqualTo(Kind.REFUSED);
    assertThat(validate("@off")).singleElement().asString().contains("disabled");
  }

  @Test
  void aQueueIsFollowedToItsNewAddress() throws Exception {
    open("@orders");
    send("@orders");
    broker.deleteQueue(named("@orders"));
    create("@shop", "@orders", "ANYCAST");
    ticker.addAndGet(Duration.ofMinutes(1).toNanos());

    send("@orders");

    assertThat(filled()).isEqualTo("@orders");
  }

  @ParameterizedTest
  @ValueSource(strings = {"send #", "send #,consume #,createNonDurableQueue #,createAddress #"})
  void aUserWhoMayNotManageDeliversAndIsTold(String rights) throws Exception {
    more.putAll(broker.administrator().login(List.of(rights.split(","))));

    assertThat(validate("@orders")).singleElement().asString().contains("activemq.management");
    assertThat(validate(TEMPLATE)).isEqualTo(validate("@orders"));
    try (LogCapture log = LogCapture.of("cannot check")) {
      open(TEMPLATE);
      send("@orders");
      send("@billing");
      send("topic://@prices");

      assertThat(log.lines()).hasSize(1);
    }
    assertThat(filled()).isEqualTo("@orders @billing.in @prices.app @prices.other");
  }

  @Test
  void theGuidesPermissionsAreEnoughToFindAQueuesAddress() throws Exception {
    more.putAll(broker.administrator().login(lookupRights()));
    assertThat(validate("@billing.in")).isEmpty();
    List<String> before = broker.inventory("-");
    open("@billing.in");

    send("@billing.in");

    assertThat(filled()).isEqualTo("@billing.in");
    assertThat(broker.inventory("-")).as("no reply queue is left").isSubsetOf(before);
  }

  @Test
  void withoutCreateAddressTheSinkDeliversAndNamesThatPermission() throws Exception {
    List<String> rights = lookupRights();
    rights.remove("createAddress #");
    more.putAll(broker.administrator().login(rights));
    open("@orders");

    send("@orders");

    assertThat(filled()).isEqualTo("@orders");
    assertThat(validate("@orders"))
        .isEqualTo(validate(TEMPLATE))
        .singleElement()
        .asString()
        .contains("CREATE_ADDRESS");
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 120})
  void oneLookupRenewsAllRoutesThatHaveNotMoved(int count) throws Exception {
    List<String> names = new ArrayList<>(List.of(named("topic://@prices"), named("@billing")));
    for (int i = 0; i < count; i++) {
      create("@many" + i, "@many" + i, "ANYCAST");
      names.add(named("@many" + i));
    }
    create("@old", "@moving", "ANYCAST");
    ArtemisSinkConfig config = new ArtemisSinkConfig(settings(TEMPLATE));
    long later = Duration.ofMinutes(1).toNanos();
    try (JmsConnection connection =
        new ArtemisConnections(config.broker(), "test")
            .open(factory -> {}, ConnectionLoss.IGNORED_LOSS)) {
      Routes routes = new Routes(config, connection, finding -> {});
      for (String name : names) {
        routes.find(name, 0);
      }
      routes.find(named("@moving"), 0);
      routes.endLookups();
      broker.deleteQueue(named("@moving"));
      create("@new", "@moving", "ANYCAST");

      routes.find(names.getFirst(), later);
      routes.endLookups();

      for (String name : names) {
        assertThat(routes.find(name, later + 1).at()).as(name).isEqualTo(later);
      }
      assertThat(routes.find(named("@moving"), later + 1).route().name()).isEqualTo(named("@new"));
      routes.endLookups();
    }
  }

  @Test
  void theBrokerDropsARepeatOnEveryRoute() throws Exception {
    try (KafkaServer kafka = KafkaServer.start()) {
      kafka.createTopic("t", 1, Map.of());
      more.put("delivery.guarantee", "effectively-once");
      more.put("kafka.bootstrap.servers", kafka.bootstrapServers());
      open(TEMPLATE);

      for (String name : List.of("@billing.in", "@prices::@prices.app", "@prices::@prices.other")) {
        for (int repeat = 0; repeat < 2; repeat++) {
          SendProbe probe = probe(name).at("t", name.length());
          sender.send(List.of(probe));
          assertThat(probe.outcome(LIMIT).kind()).isEqualTo(Kind.SENT);
        }
      }

      assertThat(filled()).isEqualTo("@billing.in @prices.app @prices.other");
    }
  }

  @Test
  void largeMessagesPassThroughAWebSocket() throws Exception {
    more.put("artemis.uri", "amqpws://127.0.0.1:" + broker.address().getPort());
    open("@orders");
    byte[] body = ("{\"job\":\"urn:a\",\"data\":\"" + "x".repeat(20_000) + "\"}").getBytes(UTF_8);
    List<SendProbe> probes =
        IntStream.range(0, 200)
            .mapToObj(n -> SendProbe.of(named("@orders"), body, List.of()))
            .toList();

    sender.send(List.copyOf(probes));

    assertThat(probes.get(199).outcome(Duration.ofSeconds(30)).kind()).isEqualTo(Kind.SENT);
    assertThat(broker.ready(named("@orders"))).isEqualTo(200);
  }

  private static List<String> lookupRights() {
    return new ArrayList<>(LeastRights.of("ActiveMQ Artemis", "artemis.queues=orders-*"));
  }

  private String named(String text) {
    return text.replace("@", own);
  }

  private void create(String address, String queue, String type) throws Exception {
    broker.createQueue(named(address), named(queue), type, Map.of());
  }

  /** Those of the queues that every test has which hold one message. */
  private String filled() throws Exception {
    StringBuilder filled = new StringBuilder();
    for (String queue :
        List.of("orders", "billing.in", "prices.app", "prices.other", "both.work", "both.audit")) {
      if (broker.ready(own + queue) == 1) {
        filled.append(" @").append(queue);
      }
    }
    return filled.toString().strip();
  }

  private Map<String, String> settings(String name) {
    Map<String, String> props = broker.sink(named(name), broker.address());
    props.putAll(Map.of("name", "test", "topics", "t"));
    props.putAll(more);
    return new HashMap<>(ClientTimeouts.generous(props));
  }

  private List<String> validate(String name) throws BrokerException {
    Map<String, String> props = settings(name);
    props.put(CheckKey.WARNINGS.key(), "true");
    ArtemisSinkConfig config = new ArtemisSinkConfig(props);
    new ArtemisSinkConnector().tryConnection(config);
    return PluginFindings.of(config).stream().map(Finding::line).toList();
  }

  private void open(String name) throws BrokerException {
    sender = new ArtemisSender(new ArtemisSinkConfig(settings(name)), ticker::get);
    sender.open(failure -> {});
  }

  private Outcome send(String name) throws Exception {
    SendProbe probe = probe(name);
    sender.send(List.of(probe));
    return probe.outcome(LIMIT);
  }

  private SendProbe probe(String name) {
    return SendProbe.of(named(name), Envelopes.of(1).getBytes(UTF_8), List.of());
  }
}
