package com.babelqueue.connect.source;

import static com.babelqueue.connect.source.TestSourceConfig.settings;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.metrics.SkipReason;
import com.babelqueue.connect.broker.questions.CheckKey;
import com.babelqueue.connect.broker.settings.PluginFindings;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.LogWarnings;
import com.babelqueue.connect.source.assignment.QueuePatterns;
import com.babelqueue.connect.source.assignment.QueueSearch;
import com.babelqueue.connect.source.engine.EngineWalk;
import com.babelqueue.connect.source.engine.SourceMetrics;
import com.babelqueue.connect.source.offsets.TransactionsOfConnect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.ConfigValue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A task that finds its queues by pattern follows the broker, and nothing else (SOURCE-11). */
class QueueSearchTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final ScriptedConnector connector = new ScriptedConnector();
  private final ScriptedListing listing = new ScriptedListing();
  private final SourceMetrics metrics = new SourceMetrics(System::nanoTime);
  private QueueSearch search;

  /** Further settings for {@link #start}, as keys and values. */
  private String[] more = {};

  QueueSearchTest() {
    connector.listing = listing;
  }

  @AfterEach
  void stop() {
    if (search != null) {
      search.close();
    }
  }

  @Test
  void queuesThatFitAreReadBesideThoseThatAreNamed() {
    listing.queues = List.of("orders-2", "orders-1", "orders-dead", "payments", "a*b", "invoices");
    start("payments, orders-*,invoices, *a*");

    awaitRead("payments", "invoices", "orders-1", "orders-2");
  }

  @Test
  void namesAMatchWhoseCheckFailsAndReadsItOnceThatWorks() {
    listing.queues = List.of("orders-1", "orders-2");
    listing.unavailable = "orders-2";
    start("orders-*");
    awaitRead("orders-1");
    assertThat(search.unreadable()).containsOnlyKeys("orders-2");

    listing.unavailable = null;

    awaitRead("orders-1", "orders-2");
    assertThat(search.unreadable()).isEmpty();
  }

  @Test
  void readsAndExcludesNamesWithCommas() {
    listing.queues =
        List.of(
            "Shop.Paid, Shop_a",
            "Shop.Sent, Shop_a",
            "Shop.Sent, Shop_b",
            "Shop_c\\",
            "Shop_d",
            "Bill, Bills");
    more = new String[] {"queues.exclude", "*\\, Shop_b"};
    start("Bill\\, Bills,Shop*");

    awaitRead("Bill, Bills", "Shop.Paid, Shop_a", "Shop.Sent, Shop_a", "Shop_c\\", "Shop_d");
  }

  @Test
  void skipsExcludedMatchesButNoQueueThatIsNamed() {
    listing.queues = List.of("bills-eu", "bills-eu_error", "bills-us_error", "pay", "pay.retry");
    more = new String[] {"queues.exclude", "*_error, pay.retry"};
    start("bills-*,pay*,bills-us_error");

    listing.awaitLooks(6);
    awaitRead("bills-us_error", "bills-eu", "pay");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          orders*          |       | orders orders-dlq orders.DLQ orders-dead-letter | orders
          orders*          |       | orders.fifo orders-dlq.fifo                     | orders.fifo
          orders-*         |       | orders-eu orders-dlq                            | orders-eu
          bills*           |       | bills bills_error bills_skipped                 | bills
          bills,bills_*    |       | bills bills_error bills_eu                      | bills_eu
          bills*,bills_error |     | bills bills_error                               | bills
          bills*           | bills | bills bills-dlq bills_error                     | bills-dlq bills_error
          *-dlq,*_error    |       | bills bills-dlq bills_error                     | bills-dlq bills_error
          orders,*-dlq     |       | orders orders-dlq                               | orders-dlq
          logs*            |       | logs_error logs_info                            | logs_error logs_info
          """)
  void skipsParkedFailuresUnlessTheyAreAskedFor(
      String queues, String exclude, String existing, String matched) throws Exception {
    listing.queues = List.of(existing.split(" "));
    Map<String, SkipReason> skipped = new HashMap<>();

    assertThat(matches(queues, skipped, "queues.exclude", exclude == null ? "" : exclude))
        .containsExactly(matched.split(" "));
    assertThat(skipped)
        .allSatisfy((queue, reason) ->
            assertThat(reason)
                .isEqualTo(queue.equals(exclude) ? SkipReason.EXCLUDED : SkipReason.DEAD_LETTERS));
  }

  @Test
  void skipsParkedFailuresWhileAnEmptyOriginIsNotListed() throws Exception {
    listing.showsEmptyQueues = false;
    listing.queues = List.of("bills_error");
    Map<String, SkipReason> skipped = new HashMap<>();

    assertThat(matches("bills*", skipped)).isEmpty();
    assertThat(skipped).isEqualTo(Map.of("bills_error", SkipReason.DEAD_LETTERS));
    assertThat(matches("bills*", skipped, "queues.include.dead.letters", "true"))
        .containsExactly("bills_error");
  }

  private Set<String> matches(String queues, Map<String, SkipReason> skipped, String... pairs)
      throws BrokerException {
    Map<String, String> settings = settings(pairs);
    settings.put("scripted.queues", queues);
    QueuePatterns patterns = QueuePatterns.of(settings, listing);
    return patterns.in(listing, connector.configure(patterns.withExamples(settings)), skipped);
  }

  @Test
  void readsDeadLetterQueuesOnRequestUnlessTheyAreExcluded() {
    listing.queues = List.of("shop-eu-dead", "shop-us-dead", "shop-x");
    more = new String[] {"queues.include.dead.letters", "true", "queues.exclude", "shop-us*"};
    start("shop-*");

    Await.until("they are found", LIMIT, search::hasChanged);
    assertThat(read()).containsExactly("shop-eu-dead", "shop-x");
  }

  /** A task also starts with settings that no validation has seen. */
  @ParameterizedTest
  @ValueSource(strings = {"poison.policy", "oversize.policy", "dropped.records"})
  void aSourceThatRejectsNeverMatchesDeadLetterQueues(String policy) {
    more = new String[] {"queues.include.dead.letters", "true", policy, "reject"};
    listing.queues = List.of("shop-dead", "shop-x");
    start("shop-*");
    awaitRead("shop-x");

    assertThat(errors("shop-*", more).get("queues.include.dead.letters").toString())
        .contains("reject", "scripted.queues");
  }

  @Test
  void refusesAQueueThatIsBothNamedAndExcluded() {
    assertThat(errors("a-*,b", "queues.exclude", "a-1,b*")).isEmpty();
    assertThat(errors("a-*,b", "queues.exclude", "b").get("queues.exclude").toString())
        .contains("b is also named in scripted.queues");
  }

  @ParameterizedTest
  @CsvSource({
    "b, queues.exclude, c*, has no effect",
    "b, queues.include.dead.letters, true, has no effect",
    "'a-*,b', queues.exclude, b*, b is read"
  })
  void checkSaysWhereAWildcardSettingDoesNotApply(
      String queues, String key, String value, String words) {
    Map<String, String> settings =
        settings("scripted.queues", queues, key, value, CheckKey.WARNINGS.key(), "true");

    assertThat(PluginFindings.in(connector.validate(settings).configValues()))
        .anyMatch(found -> found.setting().equals(key) && found.cause().contains(words));
  }

  private Map<String, ?> errors(String queues, String... pairs) {
    Map<String, String> settings = settings(pairs);
    settings.put("scripted.queues", queues);
    return ConfigErrors.byKey(connector, settings);
  }

  @Test
  void aNewQueueIsReadAndOneThatIsGoneIsNot() {
    start("orders-*", "orders-1", "orders-2");
    listing.queues = List.of("orders-1", "orders-3");
    awaitRead("orders-1", "orders-3");

    listing.queues = List.of();
    awaitRead();
    assertThat(metrics.getConnected()).as("the broker works").isOne();
  }

  /** On SQS and Redis a message can be settled over any connection, so none comes again. */
  @Test
  void aQueueThatIsGoneTakesNoAcknowledgementOfAnotherWithIt() throws Exception {
    listing.queues = List.of("q-gone", "q-stays");
    start("q-*");
    Await.until("they are found", LIMIT, search::hasChanged);
    TestTicker ticker = new TestTicker();
    ScriptedBroker broker = new ScriptedBroker(ticker).withSettlementBatch(10);
    broker.keepEpoch();
    EngineWalk walk = new EngineWalk(ticker, broker, search);
    broker.nameEnd = "-gone";
    broker.send(TestEnvelopes.numbered(0));
    assertThat(walk.poll()).hasSize(1);
    broker.nameEnd = "-stays";
    broker.send(TestEnvelopes.numbered(1));
    walk.acknowledge(walk.poll());
    broker.whileReceiving(() -> {
      throw BrokerException.outage("queue q-gone does not exist", null);
    });
    walk.poll();
    assertThat(broker.settled).as("it waits for its batch to fill").isEmpty();

    broker.whileReceiving(() -> {});
    listing.queues = List.of("q-stays");
    Await.until("one is missed", LIMIT, search::hasChanged);
    walk.settleDue();

    assertThat(broker.settled).containsExactly(TestEnvelopes.numbered(1));
  }

  @Test
  void dropsFailedQueuesWithoutAReconnect() throws Exception {
    EngineWalk walk = walkOverThreeQueues(new TestTicker());
    connector.unreadable = "gone";

    fail(walk, "q-gone-1", "q-gone-2");
    Await.until(
        "both are skipped",
        LIMIT,
        () -> {
          walk.poll();
          return walk.broker.switches.contains(List.of("q-stays"));
        });

    assertThat(walk.broker.opens).isOne();
    assertThat(search.unreadable()).containsOnlyKeys("q-gone-1", "q-gone-2");
  }

  /** The receiver would fail to add the queue, and reconnect. */
  @Test
  void reportsNoChangeWhileAFailedQueueAwaitsItsProbe() {
    start("q-*", "q-1", "q-2");
    listing.queues = List.of("q-1", "q-2", "q-3");
    Await.until("the new one is found", LIMIT, search::hasChanged);
    search.close();
    awaitEndOfSearch();

    search.recheck("q-1");

    assertThat(search.hasChanged()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"1, 2", "11, 1"})
  void readsARecreatedQueueAgainAndBacksOffIfItFailsAtOnce(int seconds, int opens)
      throws Exception {
    TestTicker ticker = new TestTicker();
    EngineWalk walk = walkOverThreeQueues(ticker);

    fail(walk, "q-gone-1");
    Await.until(
        "it is added again", LIMIT, () -> walk.poll().isEmpty() && !walk.broker.switches.isEmpty());
    assertThat(walk.broker.switches).containsExactly(List.of("q-gone-1", "q-gone-2", "q-stays"));
    assertThat(walk.broker.opens).isOne();

    ticker.advance(Duration.ofSeconds(seconds));
    fail(walk, "q-gone-1");
    ticker.advance(Duration.ofSeconds(1));
    walk.poll();

    assertThat(walk.broker.opens).isEqualTo(opens);
  }

  @Test
  void reconnectsAfterAQueueFailsUnderExactlyOnce() throws Exception {
    EngineWalk walk = walkOverThreeQueues(new TestTicker(), new TransactionsOfConnect());

    fail(walk, "q-gone-1");

    assertThat(walk.broker.closes).isOne();
  }

  @Test
  void switchesNoQueuesOnceTheReceiverHasAskedForAReconnect() throws Exception {
    EngineWalk walk = walkOverThreeQueues(new TestTicker());
    walk.broker.switchesQueues = false;
    walk.broker.send(TestEnvelopes.numbered(0));
    assertThat(walk.poll()).as("the record that delays the reconnect").hasSize(1);

    for (String only : List.of("q-stays", "q-new")) {
      listing.queues = List.of(only);
      Await.until(
          "it is found",
          LIMIT,
          () ->
              !search.isEmpty()
                  && search.current().queues().equals(List.of(only))
                  && search.hasChanged());
      walk.poll();
    }

    assertThat(walk.broker.switches).containsExactly(List.of("q-stays"));
  }

  private EngineWalk walkOverThreeQueues(TestTicker ticker) throws Exception {
    return walkOverThreeQueues(ticker, null);
  }

  private EngineWalk walkOverThreeQueues(TestTicker ticker, TransactionsOfConnect offsets)
      throws Exception {
    listing.queues = List.of("q-gone-1", "q-gone-2", "q-stays");
    start("q-*");
    Await.until("they are found", LIMIT, search::hasChanged);
    ScriptedBroker broker = new ScriptedBroker(ticker);
    broker.switchesQueues = true;
    EngineWalk walk = new EngineWalk(ticker, broker, search, null, offsets);
    walk.poll();
    return walk;
  }

  /** Lets one receive fail for each of these queues. */
  private static void fail(EngineWalk walk, String... queues) throws InterruptedException {
    Iterator<String> failing = List.of(queues).iterator();
    walk.broker.whileReceiving(() -> {
      if (failing.hasNext()) {
        walk.broker.failedQueue = failing.next();
        throw BrokerException.unavailable("the broker cancelled a consumer", null);
      }
    });
    walk.poll();
  }

  @Test
  void whatOneLookMissesOrSeesIsNotBelieved() {
    start("orders-*", "orders-1");
    for (List<String> odd : List.of(List.<String>of(), List.of("orders-1", "orders-short"))) {
      listing.once = odd;
      listing.awaitLooks(3);

      assertThat(read()).containsExactly("orders-1");
    }
  }

  @Test
  void aQueueThatShowsOnlyWithMessagesIsKept() {
    listing.showsEmptyQueues = false;
    start("orders-*", "orders-1");
    listing.queues = List.of("orders-2");

    awaitRead("orders-1", "orders-2");
  }

  @Test
  void aListingThatFailsChangesNothingAndSaysSoOnce() {
    start("orders-*", "orders-1");
    try (LogWarnings warnings = LogWarnings.collect()) {
      listing.failure = BrokerException.unusable("scripted.address", "may not list", null);
      listing.awaitLooks(5);

      assertThat(read()).containsExactly("orders-1");
      assertThat(warnings.lines()).singleElement().asString().contains("may not list");
    }
    listing.queues = List.of("orders-1", "orders-2");
    listing.failure = null;
    awaitRead("orders-1", "orders-2");
  }

  @Test
  void whatIsNamedDoesNotWaitForTheListing() {
    listing.failure = BrokerException.outage("away", null);
    listing.queues = List.of("orders-1");
    start("orders-*,payments");
    awaitRead("payments");

    listing.failure = null;
    awaitRead("payments", "orders-1");
  }

  /** It would stop the task that reads the others too. */
  @Test
  void aQueueThatCannotBeReadIsLeftOutAlsoWhenItCouldBefore() {
    connector.unreadable = "orders-2";
    listing.queues = List.of("orders-1", "orders-2", "orders-3", "orders-4");
    start("orders-*");
    awaitRead("orders-1", "orders-3", "orders-4");

    connector.unreadable = "orders-3";
    search.refused(connector.refusal);
    Await.until("it is left", LIMIT, () -> !read().contains("orders-3"));
    assertThat(read()).contains("orders-1", "orders-4");

    connector.unreadable = "orders";
    search.refused(connector.refusal);
    listing.awaitLooks(3);
    assertThat(read()).as("where all are refused, it is no queue's fault").contains("orders-1");
  }

  /** No client says of every error that it is one queue's. */
  @Test
  void aQueueWithAnyErrorIsSkippedAndReadAgainOnceItWorks() {
    connector.refusal = BrokerException.outage("its node is down", null);
    connector.unreadable = "-b";
    listing.queues = List.of("orders-a", "orders-b1", "orders-c", "orders-d-b");
    try (LogWarnings warnings = LogWarnings.collect()) {
      start("orders-*");
      awaitRead("orders-a", "orders-c");
      listing.awaitLooks(3);
      assertThat(warnings.lines())
          .first()
          .asString()
          .contains("orders-b1", "orders-d-b", "its node is down");
    }

    connector.unreadable = "-c";
    search.unavailable(connector.refusal);
    awaitRead("orders-a", "orders-b1", "orders-d-b");

    connector.unreadable = "orders";
    search.unavailable(connector.refusal);
    listing.awaitLooks(3);
    assertThat(read())
        .as("an outage of the broker")
        .containsExactly("orders-a", "orders-b1", "orders-d-b");
  }

  /** Without a second probe, the queue would wait for the next listing and 15 more. */
  @Test
  void aMatchThatIsRecreatedJustAfterItsProbeIsReadAgainSoon() {
    listing.queues = List.of("orders-a", "orders-b");
    more = new String[] {"queues.refresh.ms", "3600000"};
    start("orders-*");
    awaitRead("orders-a", "orders-b");
    try (LogWarnings warnings = LogWarnings.collect()) {
      connector.unreadable = "-b";
      search.recheck("orders-b");
      Await.until("its probe has failed", LIMIT, () -> !warnings.lines().isEmpty());
    }

    connector.unreadable = "secret";

    Await.until("it is readable", LIMIT, () -> search.unreadable().isEmpty());
    awaitRead("orders-a", "orders-b");
  }

  /** A request that times out does not say whose fault that is. */
  @Test
  void aNamedQueueThatNeverRespondsIsSkippedLikeAMatchedOne() {
    listing.queues = List.of("orders-1");
    start("payments,orders-*");
    awaitRead("payments", "orders-1");

    connector.refusal = BrokerException.outage("no response", null);
    connector.unreadable = "payments";
    search.unavailable(connector.refusal);
    awaitRead("orders-1");
    assertThat(search.unreadable()).containsExactly(Map.entry("payments", "no response"));

    connector.unreadable = "orders";
    search.unavailable(connector.refusal);
    awaitRead("payments");
    assertThat(search.unreadable()).containsOnlyKeys("orders-1");
  }

  /** Tasks do not know of each other, so a queue that moved could be read by two at once. */
  @ParameterizedTest
  @CsvSource({"1,1", "4,1", "31,1", "4,3", "2,5"})
  void eachQueueFallsToItsOwnTasksWhateverOthersThereAre(int tasks, int consumers) {
    connector.start(
        settings(
            "scripted.queues", "orders-*", "consumers.per.queue", Integer.toString(consumers)));
    List<Map<String, String>> configs = connector.taskConfigs(tasks);
    int[] shares = new int[tasks];
    for (int i = 0; i < 100 * tasks; i++) {
      List<String> readers = new ArrayList<>();
      for (int task = 0; task < tasks; task++) {
        QueueReader reader = QueueReader.of("orders-" + i, connector.configure(configs.get(task)));
        if (reader != null) {
          readers.add(reader.toString());
          shares[task]++;
        }
      }
      int count = Math.min(tasks, consumers);
      assertThat(readers)
          .containsExactlyInAnyOrderElementsOf(
              IntStream.range(0, count).mapToObj(number -> number + "/" + count).toList());
    }

    for (int share : shares) {
      assertThat(share)
          .isBetween(70 * Math.min(tasks, consumers), 130 * Math.min(tasks, consumers));
    }
    listing.queues = List.of("orders-1");
    assertThat(connector.taskConfigs(tasks)).as("nothing for Connect to do").isEqualTo(configs);
  }

  @Test
  void theSearchEndsWithTheTask() {
    start("orders-*", "orders-1");
    search.close();

    awaitEndOfSearch();
  }

  private static void awaitEndOfSearch() {
    Await.until(
        "its thread ends",
        LIMIT,
        () ->
            Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().equals("babelqueue-queue-search")));
  }

  @Test
  void validationListsQueuesAndShowsThePatternAsItIs() {
    ConfigValue queues = validated("orders-*");
    assertThat(queues.errorMessages()).isEmpty();
    assertThat(queues.value()).isEqualTo(List.of("orders-*"));
    assertThat(listing.looks).hasValue(1);

    listing.failure = BrokerException.unusable("scripted.queues", "may not list", null);
    assertThat(validated("orders-*").errorMessages()).hasSize(1);
  }

  @Test
  void whoeverNamesAMissingQueueIsOfferedThoseThatAreThere() {
    listing.queues = List.of("orders-2", "orders-1");
    assertThat(validated("orders-1").recommendedValues()).isEmpty();
    connector.failure = BrokerException.unusable("scripted.queues", "is not there", null);
    assertThat(validated("order").recommendedValues()).containsExactly("orders-1", "orders-2");

    listing.failure = BrokerException.outage("away", null);
    assertThat(validated("order").errorMessages()).containsExactly("scripted.queues: is not there");
    assertThat(validated("order").recommendedValues()).isEmpty();
  }

  @Test
  void anOfferedNameHasItsCommaEscaped() {
    listing.queues = List.of("Paid, Shop");
    connector.failure = BrokerException.unusable("scripted.queues", "is not there", null);

    assertThat(validated("Paid, Shop").recommendedValues()).containsExactly("Paid\\, Shop");
  }

  /** SOURCE-8 holds for names of queues that nobody has written into the settings, too. */
  @Test
  void whoeverMakesAQueueDoesNotChooseAnyTopic() {
    for (String any : List.of("*", "a,**")) {
      assertThat(validated(any).errorMessages()).isEmpty();
      assertThat(validated(any, SourceConfig.TOPIC.key(), "in-${queue}").errorMessages())
          .hasSize(1);
    }
    assertThat(validated("orders-*", SourceConfig.TOPIC.key(), "${queue}").errorMessages())
        .isEmpty();
  }

  private ConfigValue validated(String queues, String... pairs) {
    Map<String, String> settings = settings(pairs);
    settings.put("scripted.queues", queues);
    return connector.validate(settings).configValues().stream()
        .filter(value -> value.name().equals("scripted.queues"))
        .findFirst()
        .orElseThrow();
  }

  /** Begins, with these queues there unless the test has said others, and waits for them. */
  private void start(String setting, String... queues) {
    Map<String, String> settings = settings(more);
    settings.put("scripted.queues", setting);
    QueuePatterns patterns = QueuePatterns.of(settings, listing);
    SourceConfig config = connector.configure(patterns.withExamples(settings));

    search =
        new QueueSearch(
            patterns, ((BridgeSourceConnector) connector).broker(), config, found -> {}, metrics);
    if (queues.length > 0) {
      listing.queues = List.of(queues);
    }
    search.start();
    if (queues.length > 0) {
      awaitRead(queues);
    }
  }

  private void awaitRead(String... queues) {
    Await.until(List.of(queues) + " are read", LIMIT, () -> read().equals(List.of(queues)));
  }

  /** What the task would have to read now. */
  private List<String> read() {
    return search.isEmpty() ? List.of() : search.take().queues();
  }
}
