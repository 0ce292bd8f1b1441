package com.babelqueue.connect.sink.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.testbroker.redis.RedisFailover;
import com.babelqueue.connect.testbroker.redis.RedisFailover.Mode;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Sinks while the master changes. A connector and its queue have one name, which says whether that
 * is a stream and whether records arrive once.
 */
@SystemTest
class RedisSinkFailoverIT {
  private static final Duration LIMIT = Duration.ofSeconds(Long.getLong("limit.seconds", 300));
  private static final int BATCH = 5;

  private static Stage stage;

  @BeforeAll
  static void start() {
    RedisTestBroker.assumeServer();
    stage = Stage.startWithoutCrashes(PluginJar.underTest());
  }

  @AfterAll
  static void stop() {
    if (stage != null) {
      stage.close();
    }
  }

  @AfterEach
  void deleteConnectors() {
    stage.rest().connectors().forEach(stage.rest()::delete);
  }

  @ParameterizedTest
  @EnumSource(Mode.class)
  void followsAPlannedFailover(Mode mode) throws Exception {
    String topic = "planned-" + mode;
    stage.createTopic(topic);
    List<String> sinks = List.of("list", "stream", "list-once", "stream-once");
    try (RedisFailover redis = RedisFailover.start(mode)) {
      sinks.forEach(sink -> connect(redis, sink, topic, Map.of()));
      feed(topic, 0, 100);
      sinks.forEach(sink -> awaitLast(redis.master(), sink, 100));

      int fed = feedDuring(topic, 100, redis::failOver);

      for (String sink : sinks) {
        awaitLast(redis.replica(), sink, fed);
        List<String> arrived = bodies(redis.replica(), sink);
        if (sink.endsWith("once")) {
          assertThat(arrived).as(sink).isEqualTo(Envelopes.range(0, fed));
        } else {
          List<String> distinct = arrived.stream().distinct().toList();
          assertThat(Envelopes.range(0, fed)).as(sink).containsSubsequence(distinct);
          assertThat(fed - distinct.size())
              .as("lost by %s: at most what was being replicated", sink)
              .isLessThanOrEqualTo(4 * BATCH);
        }
      }
    }
  }

  /** Redis confirms records, Connect commits them, and the replica never gets them. */
  @ParameterizedTest
  @EnumSource(Mode.class)
  void exactlyOnceSendsAgainWhatTheReplicaLacks(Mode mode) throws Exception {
    String busy = "busy-" + mode;
    String quiet = "quiet-" + mode;
    Map<String, String> topics =
        Map.of(
            "list", busy,
            "list-once", busy,
            "stream-once", busy,
            "idle-once", quiet,
            "restarted-once", quiet,
            "routed-once", quiet);
    stage.createTopic(busy);
    stage.createTopic(quiet);
    try (RedisFailover redis = RedisFailover.start(mode)) {
      topics.forEach((sink, topic) ->
          connect(
              redis,
              sink,
              topic,
              sink.startsWith("routed")
                  ? Map.of("redis.queue", "${header.queue}", "redis.queue.allowed", "routed-*")
                  : Map.of()));
      feed(busy, 0, 100);
      feed(quiet, 0, 100);
      awaitCommitted(topics, 100);
      redis.cutReplication();
      feed(busy, 100, 200);
      feed(quiet, 100, 200);
      awaitCommitted(topics, 200);
      String restarted = "restarted-once-" + quiet;
      stage.rest().delete(restarted);

      int fed = feedDuring(busy, 200, redis::killMaster);
      connect(
          redis,
          "restarted-once",
          quiet,
          Map.of("redis.host.and.ports", redis.survivors(), "validate.connection", "false"));

      RedisTestBroker master = redis.replica();
      assertHolds(master, "list-once", 0, fed);
      assertHolds(master, "stream-once", 0, fed);
      assertHolds(master, "idle-once", 0, 200);
      assertHolds(master, "restarted-once", 0, 200);
      assertHolds(master, "routed-0", 0, 150);
      assertHolds(master, "routed-1", 150, 200);
      awaitLast(master, "list", fed);
      assertThat(bodies(master, "list"))
          .as("at least once loses the replication lag only")
          .startsWith(Envelopes.range(0, 100).toArray(new String[0]))
          .containsSubsequence(Envelopes.range(fed - 200, fed));
    }
  }

  private static void connect(
      RedisFailover redis, String sink, String topic, Map<String, String> more) {
    Map<String, String> own = new HashMap<>(redis.master().sink(sink, redis.master().address()));
    own.putAll(redis.connection());
    own.put("redis.queue.type", sink.startsWith("stream") ? "stream" : "list");
    own.put("redis.frame.enabled", "false");
    if (sink.endsWith("once")) {
      own.put("delivery.guarantee", "exactly-once");
      own.put("kafka.bootstrap.servers", stage.kafka().bootstrapServers());
      own.put("consumer.override.isolation.level", "read_committed");
    }
    own.putAll(more);
    stage.rest().put(sink + "-" + topic, Stage.envelopeSinkSettings(topic, 200, own));
  }

  private static void feed(String topic, int from, int to) throws Exception {
    stage.feed(
        IntStream.range(from, to)
            .mapToObj(n ->
                Stage.record(topic, null, Envelopes.of(n), Map.of("queue", "routed-" + n / 150)))
            .toList());
  }

  /** Writes until the failover is over, and 200 records more; returns how many there are then. */
  private static int feedDuring(String topic, int from, Runnable failover) throws Exception {
    CompletableFuture<Void> over =
        CompletableFuture.runAsync(failover, work -> new Thread(work).start());
    int[] fed = {from};
    Await.until(
        "the failover is over",
        LIMIT,
        () -> {
          feed(topic, fed[0], fed[0] + BATCH);
          fed[0] += BATCH;
          return over.isDone();
        });
    over.get();
    feed(topic, fed[0], fed[0] + 200);
    return fed[0] + 200;
  }

  private static void awaitCommitted(Map<String, String> topics, int offset) {
    topics.forEach((sink, topic) -> stage.awaitCommitted(sink + "-" + topic, topic, offset));
  }

  private static void assertHolds(RedisTestBroker server, String queue, int from, int to) {
    awaitLast(server, queue, to);
    assertThat(bodies(server, queue)).as(queue).isEqualTo(Envelopes.range(from, to));
  }

  private static void awaitLast(RedisTestBroker server, String queue, int count) {
    Await.until(
        "queue " + queue + " has the last record",
        LIMIT,
        () -> bodies(server, queue).contains(Envelopes.of(count - 1)));
  }

  private static List<String> bodies(RedisTestBroker server, String queue) {
    return queue.startsWith("stream")
        ? server.client().xrange(queue, "-", "+").stream()
            .map(entry -> entry.getFields().get("body"))
            .toList()
        : server.list(queue);
  }
}
