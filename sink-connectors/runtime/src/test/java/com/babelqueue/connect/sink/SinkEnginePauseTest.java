package com.babelqueue.connect.sink;

import static com.babelqueue.connect.sink.Records.ORDERS_0;
import static com.babelqueue.connect.sink.Records.ORDERS_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.metrics.Stall;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.metrics.KafkaMetricsContext;
import org.apache.kafka.common.metrics.Metrics;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A paused sink sends nothing, and Connect has a record to call it with at the resume. */
class SinkEnginePauseTest {
  private static final String RATE = SinkConfig.MAX_RATE.key();
  private static final String IN_FLIGHT = SinkConfig.MAX_IN_FLIGHT_MESSAGES.key();

  private final Metrics connect = new Metrics();
  private String status = "running";
  private SinkWalk walk;

  @AfterEach
  void unregister() {
    connect.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"pausing", "orders: eu, \"a\"=*?", "siparişler", "two words"})
  void aRateLimitedBacklogWaitsForTheResume(String connector) {
    start(connector, RATE, "1");
    walk.put(Records.of(ORDERS_0, 0, "a", "b", "c"));

    pause();
    callFor(70);
    assertThat(sent()).containsExactly("a");
    assertThat(walk.committable(ORDERS_0)).isEqualTo(1);
    assertThat(walk.metrics.blocked).isEqualTo(Stall.NONE);
    assertThat(walk.context.seeks).isEqualTo(Map.of(ORDERS_0, 2L));

    status = "running";
    walk.put(Records.of(ORDERS_0, 2, "c"));
    assertThat(walk.metrics.blocked).isEqualTo(Stall.NONE);
    callFor(3);
    assertThat(sent()).containsExactly("a", "b", "c");
    assertThat(walk.committable(ORDERS_0)).isEqualTo(3);
  }

  @Test
  void aRetryAndAResendAfterAnOutageWaitForTheResume() {
    start("pausing");
    walk.sender.script("a", send -> send.retry("throttled"));
    walk.put(Records.of(ORDERS_0, 0, "a"));

    pause();
    callFor(30);
    walk.sender.breakDown();
    callFor(30);
    assertThat(sent()).isEmpty();
    assertThat(walk.metrics.getConnected()).isEqualTo(1);

    status = "running";
    walk.put(Records.of(ORDERS_0, 0, "a"));
    assertThat(sent()).containsExactly("a");
  }

  @Test
  void aFullSinkIsCalledAtEachResumeAndReadsOnlyOneRecordAgain() {
    start("pausing", RATE, "1", IN_FLIGHT, "2");
    walk.put(Records.of(ORDERS_0, 0, "a", "b", "c", "d", "e", "f", "g", "h"));

    for (int i = 0; i < 3; i++) {
      assertThat(walk.context.paused).containsExactly(ORDERS_0);
      pause();
      assertThat(walk.context.paused).isEmpty();
      assertThat(walk.context.seeks).isEqualTo(Map.of(ORDERS_0, 7L + i));
      walk.context.seeks.clear();
      status = "running";
      walk.put(Records.of(ORDERS_0, 7 + i, "again", "next" + i));
      assertThat(walk.context.seeks).as("a seek would repeat Connect's dead letters").isEmpty();
    }
    assertThat(walk.metrics.getReceived()).isEqualTo(11);
  }

  @Test
  void noCommitPassesTheRecordsThatCameWithTheRewoundOne() {
    start("pausing", RATE, "1");
    walk.put(Records.of(ORDERS_0, 0, "a", "b"));
    pause();
    walk.pass(Duration.ofSeconds(1));

    status = "running";
    walk.put(Records.of(ORDERS_0, 1, "b", "c", "d"));
    assertThat(walk.committable(ORDERS_0)).isEqualTo(2);
    callFor(3);
    assertThat(sent()).containsExactly("a", "b", "c", "d");
    assertThat(walk.committable(ORDERS_0)).isEqualTo(4);
  }

  /** As if a converter had refused all records from the rewound one up to the position. */
  @ParameterizedTest
  @ValueSource(longs = {2, 9})
  void recordsThatConnectDroppedAtTheResumeAreNotReadAgain(long position) {
    start("pausing", RATE, "1", IN_FLIGHT, "1");
    walk.put(Records.of(ORDERS_0, 0, "a", "b"));
    pause();
    walk.context.seeks.clear();

    status = "running";
    walk.putAgain();
    assertThat(walk.context.seeks).isEmpty();
    assertThat(walk.context.paused).isEmpty();

    status = "paused";
    walk.engine.preCommit(Map.of(ORDERS_0, new OffsetAndMetadata(position)));
    walk.putAgain();
    assertThat(walk.context.seeks.remove(ORDERS_0)).isEqualTo(position - 1);
    walk.putAgain();
    assertThat(walk.context.seeks).as("the consumer logs each seek").isEmpty();

    status = "running";
    walk.put(Records.of(ORDERS_0, position, "c"));
    callFor(3);
    assertThat(sent()).containsExactly("a", "b", "c");
  }

  @Test
  void theRewoundRecordIsSentAgainIfTheBrokerHasLostIt() {
    CommitGuardsTest.Losses losses = new CommitGuardsTest.Losses();
    register("pausing");
    walk = SinkWalk.detecting(losses, "name", "pausing").open(ORDERS_0);
    walk.sender.mute = true;
    walk.put(Records.of(ORDERS_0, 0, "a", "b"));
    walk.sender.confirm(walk.sender.open.remove());
    pause();

    status = "running";
    walk.sender.mute = false;
    losses.lost.put(ORDERS_0, 0L);
    walk.putAgain();
    assertThat(walk.context.seeks).isEqualTo(Map.of(ORDERS_0, 0L));
    walk.put(Records.of(ORDERS_0, 0, "a", "b"));

    assertThat(walk.sender.calls).containsExactly(List.of("a", "b"), List.of("a", "b"));
  }

  @Test
  void theRewoundRecordIsDiscardedInALaterPollToo() {
    start("pausing", RATE, "1");
    walk.put(Records.of(ORDERS_0, 0, "a", "b"));
    pause();

    status = "running";
    walk.putAgain();
    walk.put(Records.of(ORDERS_0, 1, "b", "c"));

    callFor(3);
    assertThat(sent()).containsExactly("a", "b", "c");
  }

  @Test
  void whatIsConfirmedDuringThePauseIsCommitted() {
    start("pausing");
    walk.sender.mute = true;
    walk.put(Records.of(ORDERS_0, 0, "a", "b"));
    pause();
    assertThat(walk.context.seeks).isEqualTo(Map.of(ORDERS_0, 1L));

    walk.sender.confirmOpen();
    walk.putAgain();

    assertThat(walk.context.seeks).isEqualTo(Map.of(ORDERS_0, 2L));
    assertThat(walk.committable(ORDERS_0)).isEqualTo(2);
  }

  @Test
  void aRebalanceDuringThePauseSendsNothingAndSkipsNothing() {
    start("pausing", RATE, "1");
    walk.open(ORDERS_1);
    walk.put(Records.of(ORDERS_0, 0, "a", "b", "c"));
    walk.put(Records.of(ORDERS_1, 0, "x", "y"));
    pause();
    walk.context.seeks.clear();

    assertThat(walk.close(ORDERS_0)).isEqualTo(1);
    assertThat(walk.close(ORDERS_1)).isZero();
    walk.open(ORDERS_0, 1);
    callFor(5);
    assertThat(sent()).containsExactly("a");

    status = "running";
    walk.put(Records.of(ORDERS_0, 1, "b", "c"));
    callFor(3);
    assertThat(sent()).containsExactly("a", "b", "c");
    assertThat(walk.context.seeks).isEmpty();
  }

  /** Each send takes long enough to earn the next one's token. */
  @Test
  void aPutEndsInTimeForAPauseThoughItCouldSendOn() {
    start("pausing", RATE, "10");
    walk.sender.onSend = labels -> walk.pass(Duration.ofMillis(110));

    walk.put(
        Records.of(
            ORDERS_0, 0, IntStream.range(0, 100).mapToObj(n -> "m" + n).toArray(String[]::new)));

    assertThat(walk.sender.calls).hasSize(5);
    assertThat(walk.context.timeout).isEqualTo(1);
  }

  @Test
  void whatWaitsInTheSenderComesBackAndIsNoFailure() {
    start("pausing");
    walk.sender.mute = true;
    walk.put(Records.of(ORDERS_0, 0, "a", "b", "c"));
    walk.sender.confirm(walk.sender.open.remove());
    walk.sender.openAreUnsent = true;

    pause();
    callFor(600);
    assertThat(walk.waits).isZero();
    assertThat(walk.metrics.getInFlightMessages()).isZero();
    assertThat(walk.committable(ORDERS_0)).isEqualTo(1);

    status = "running";
    walk.sender.mute = false;
    walk.put(Records.of(ORDERS_0, 2, "c", "d"));
    assertThat(walk.sender.calls).containsExactly(List.of("a", "b", "c"), List.of("b", "c", "d"));
    assertThat(walk.metrics.getRetried()).isZero();
    assertThat(walk.metrics.getConnectionsLost()).isZero();
  }

  /** Registers the task's status as a worker does. */
  private void register(String connector) {
    JmxReporter jmx = new JmxReporter();
    jmx.contextChange(new KafkaMetricsContext("kafka.connect"));
    connect.addReporter(jmx);
    Map<String, String> tags = new LinkedHashMap<>();
    tags.put("connector", connector);
    tags.put("task", "0");
    connect.addMetric(
        connect.metricName("status", "connector-task-metrics", tags),
        (Gauge<String>) (config, now) -> status);
  }

  private void start(String connector, String... settings) {
    register(connector);
    String[] named = Arrays.copyOf(settings, settings.length + 2);
    named[settings.length] = "name";
    named[settings.length + 1] = connector;
    walk = SinkWalk.over(named).open(ORDERS_0);
    // Fills the bucket of a rate limit.
    walk.pass(Duration.ofSeconds(1));
  }

  /** Connect commits at a pause, and calls when the task asks for it. */
  private void pause() {
    status = "paused";
    walk.context.timeout = -1;
    walk.committable(ORDERS_0);
    assertThat(walk.context.timeout).isPositive();
    walk.putAgain();
  }

  private void callFor(int seconds) {
    for (int i = 0; i < seconds; i++) {
      walk.pass(Duration.ofSeconds(1));
      walk.putAgain();
    }
  }

  private List<String> sent() {
    return walk.sender.holds.stream().map(held -> held.substring(held.indexOf(':') + 1)).toList();
  }
}
