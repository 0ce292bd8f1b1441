package com.babelqueue.connect.source.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.WorkerSettings;
import com.babelqueue.connect.testbroker.redis.RedisFailover;
import com.babelqueue.connect.testbroker.redis.RedisFailover.Mode;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Exactly-once sources of a list and a stream, with a backlog, while the master changes. */
@SystemTest
class RedisSourceFailoverIT {
  private static final Duration LIMIT = OpenReceiver.LIMIT;
  private static final List<String> TYPES = List.of("list", "stream");
  private static final int MESSAGES = 4_000;

  /** So few that the backlog outlasts the failover. */
  private static final int IN_FLIGHT = 4;

  private static ConnectFixture<RedisTestBroker> fixture;

  @BeforeAll
  static void start() {
    RedisTestBroker.assumeServer();
    fixture = ConnectFixture.start(RedisTestBroker.start(), WorkerSettings::withExactlyOnce);
  }

  @AfterAll
  static void stop() {
    if (fixture != null) {
      fixture.close();
    }
  }

  @ParameterizedTest
  @EnumSource(Mode.class)
  void followsAPlannedFailover(Mode mode) throws Exception {
    try (RedisFailover redis = RedisFailover.start(mode)) {
      String name = "planned-" + mode + "-";
      begin(redis, name);

      redis.failOver();

      finish(redis, name);
      assertThat(numbers(name + "stream")).isEqualTo(all());
      List<Integer> list = numbers(name + "list");
      assertThat(list.stream().distinct()).isEqualTo(all());
      assertThat(list.size() - MESSAGES)
          .as("duplicates: at most the acknowledgements that were being replicated")
          .isLessThanOrEqualTo(2 * IN_FLIGHT);
    }
  }

  /**
   * The replica may not have heard of the last acknowledgements; only a stream's entries have ids.
   */
  @ParameterizedTest
  @EnumSource(Mode.class)
  void losesNothingWhenTheMasterDies(Mode mode) throws Exception {
    try (RedisFailover redis = RedisFailover.start(mode)) {
      String name = "unplanned-" + mode + "-";
      begin(redis, name);

      redis.killMaster();

      finish(redis, name);
      assertThat(numbers(name + "stream")).isEqualTo(all());
      assertThat(numbers(name + "list").stream().distinct()).isEqualTo(all());
    }
  }

  private static void begin(RedisFailover redis, String name) throws Exception {
    for (String type : TYPES) {
      fixture.kafka().createTopic(name + type, 1, Map.of());
      TestBroker broker = OpenReceiver.queues(redis.master(), type);
      broker.createQueue("{q}" + type);
      broker.send("{q}" + type, Envelopes.range(0, MESSAGES));
    }
    redis.awaitReplication();
    TYPES.forEach(
        type -> connect(redis, name, type, Map.of("max.in.flight.messages", "" + IN_FLIGHT)));
    TYPES.forEach(type -> fixture.records(name + type, 20));
  }

  /** Once the running tasks read from the new master, they get the rest at full speed. */
  private static void finish(RedisFailover redis, String name) throws Exception {
    for (String type : TYPES) {
      TestBroker broker = OpenReceiver.queues(redis.replica(), type);
      long left = broker.unsettled("{q}" + type);
      Await.until(
          "the " + type + " is read from the new master",
          LIMIT,
          () -> broker.unsettled("{q}" + type) <= Math.max(0, left - 20));
    }
    for (String type : TYPES) {
      connect(redis, name, type, Map.of("redis.host.and.ports", redis.survivors()));
    }
    for (String type : TYPES) {
      TestBroker broker = OpenReceiver.queues(redis.replica(), type);
      Await.until("the " + type + " is empty", LIMIT, () -> broker.unsettled("{q}" + type) == 0);
      fixture.rest().delete(name + type);
    }
  }

  private static void connect(
      RedisFailover redis, String name, String type, Map<String, String> more) {
    Map<String, String> settings =
        ConnectFixture.sourceSettings(
            OpenReceiver.queues(redis.master(), type), "{q}" + type, name + type);
    settings.putAll(redis.connection());
    settings.put("exactly.once.support", "required");
    settings.put("transaction.boundary", "poll");
    settings.putIfAbsent("identical.messages", "may-lose");
    settings.put("reconnect.backoff.max.ms", "1000");
    settings.putAll(more);
    fixture.rest().put(name + type, settings);
  }

  private static List<Integer> numbers(String topic) {
    try (TopicReader reader = fixture.kafka().committedReader(topic)) {
      return reader.readToEnd(LIMIT).stream().map(Envelopes::number).toList();
    }
  }

  private static List<Integer> all() {
    return IntStream.range(0, MESSAGES).boxed().toList();
  }
}
