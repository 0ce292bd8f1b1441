package com.babelqueue.connect.sink.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.conformance.Case;
import com.babelqueue.connect.conformance.Fields;
import com.babelqueue.connect.conformance.SuiteDirectories;
import com.babelqueue.connect.conformance.SuiteTests;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.TestFactory;
import redis.clients.jedis.Protocol.Command;
import tools.jackson.databind.JsonNode;

/** The suite's blocks about the keys and delays of a Laravel queue, on a real server (RED-9). */
class LaravelConformanceTest {
  private static RedisTestBroker broker;

  @BeforeAll
  static void start() {
    broker = RedisTestBroker.start();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @TestFactory
  Stream<DynamicNode> suites() {
    SuiteTests tests =
        new SuiteTests(
            Map.of(
                "redis_layout", LaravelConformanceTest::layout,
                "redis_delay", LaravelConformanceTest::score),
            Map.of());
    return SuiteDirectories.load().stream().flatMap(tests::ofKnownBlocks);
  }

  /** A sink reserves nothing, so it never writes the fourth key. */
  private static void layout(Case c) throws Exception {
    String queue = c.fields().text("key_prefix") + c.fields().text("queue");
    push(c, queue, Duration.ZERO);
    push(c, queue, Duration.ofHours(1));

    JsonNode keys = c.fields().object("expect");
    assertThat(broker.list(keys.get("ready").asString())).hasSize(1);
    assertThat(broker.list(keys.get("notify").asString())).hasSize(1);
    assertThat(broker.run(Command.ZCARD, keys.get("delayed").asString())).isEqualTo("1");
  }

  /** The script reads the server's clock, so the case's score is moved to that time. */
  private static void score(Case c) throws Exception {
    Fields fields = c.fields();
    long offset = fields.value("expect_score").longValue() - fields.value("now").asLong();
    long millis = fields.value("delay").decimalValue().movePointRight(3).longValueExact();

    long earliest = serverSeconds() + offset;
    push(c, c.name(), Duration.ofMillis(millis));
    long latest = serverSeconds() + offset;

    assertThat(broker.run(Command.ZCOUNT, c.name() + ":delayed", "" + earliest, "" + latest))
        .isEqualTo("1");
  }

  private static long serverSeconds() {
    return Long.parseLong(broker.run(Command.EVAL, "return redis.call('TIME')[1]", "0"));
  }

  private static void push(Case c, String queue, Duration delay) throws Exception {
    try (OpenSender sender = OpenSender.of(broker, queue, "redis.laravel", "true")) {
      SendProbe job =
          SendProbe.of(SendProbe.envelope(queue, c.bodyWithAttempts(0)).delay(delay).build());
      sender.send(job);
      assertThat(OpenSender.outcome(job).kind()).isEqualTo(SendProbe.Kind.SENT);
    }
  }
}
