package com.babelqueue.connect.source.redis;

import static com.babelqueue.connect.contract.ConnectFixture.LIMIT;
import static com.babelqueue.connect.harness.RecordText.headers;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.ConnectorExample;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.TaskCounters;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.exceptions.JedisException;

/** What only streams have, with the plugin jar in a worker; the rest is RedisStreamContractIT's. */
@SystemTest
class RedisStreamIT {
  private static final String ORDERS = "orders";
  private static final String GROUP = "kafka";

  private static ConnectFixture<RedisTestBroker> fixture;
  private static RedisTestBroker redis;

  @BeforeAll
  static void start() {
    RedisTestBroker.assumeServer();
    redis = RedisTestBroker.startServer("appendonly yes", "enable-debug-command yes");
    fixture = ConnectFixture.start(redis);
  }

  @AfterAll
  static void stop() {
    if (fixture != null) {
      fixture.close();
    }
  }

  private static ConnectorExample example() throws Exception {
    ConnectorExample example = ConnectorExample.read("redis-stream-source.json");
    example.settings().putAll(redis.connection(redis.address()));
    return example;
  }

  private static void add(int from, int to) {
    for (int i = from; i < to; i++) {
      redis.run(Command.XADD, ORDERS, "*", "tenant", "7", "body", Envelopes.of(i));
    }
  }

  private static void assertArrived(int from, int to) {
    assertThat(fixture.records(ORDERS, to - from))
        .extracting(Envelopes::number)
        .isEqualTo(IntStream.range(from, to).boxed().toList());
  }

  /** One that died has left some, of which only the last is there; then server and group go. */
  @Test
  void theExampleGoesOnWhateverBecomesOfTheStream() throws Exception {
    redis.run(Command.XGROUP, "CREATE", ORDERS, GROUP, "0", "MKSTREAM");
    add(0, 10);
    redis.run(Command.XREADGROUP, "GROUP", GROUP, "dead", "COUNT", "6", "STREAMS", ORDERS, ">");
    redis.run(Command.XTRIM, ORDERS, "MAXLEN", "5");
    ConnectorExample example = example();
    example.settings().put("redis.stream.claim.idle.ms", "1000");
    example.settings().put("reconnect.backoff.max.ms", "500");
    example.settings().put("max.deliveries", "1");
    fixture.rest().verbatim().put(example.name(), example.settings());

    assertThat(headers(fixture.records(ORDERS + ".dlq", 1).getFirst()))
        .contains("tenant=7", "bq-error-reason=max_deliveries");
    assertArrived(6, 10);
    assertThat(TaskCounters.of(example.name()).get("DeletedUnread")).isEqualTo(5L);

    restartServer();
    add(10, 12);
    assertArrived(6, 12);
    redis.run(Command.XGROUP, "DESTROY", ORDERS, GROUP);
    add(12, 14);
    assertArrived(6, 14);
    fixture.rest().delete(example.name());
  }

  /** Reading may be what makes room, so an entry that waits for room must not stop it. */
  @Test
  void aRejectionOnAFullServerHoldsUpNobody() throws Exception {
    String queue = "full";
    List<Integer> good = IntStream.range(0, 200).boxed().toList();
    redis.run(Command.XGROUP, "CREATE", queue, GROUP, "0", "MKSTREAM");
    redis.run(Command.XADD, queue, "*", "body", "poison");
    good.forEach(i -> redis.run(Command.XADD, queue, "*", "body", Envelopes.of(i)));
    Map<String, String> settings = example().settings();
    settings.put("name", queue);
    settings.put("redis.queues", queue);
    settings.put("kafka.topic", queue);
    settings.put("message.format", "babelqueue");
    settings.put("poison.policy", "reject");
    settings.put("max.in.flight.messages", "10");

    redis.run(Command.CONFIG, "SET", "maxmemory", "1");
    try {
      fixture.rest().put(queue, settings);
      assertThat(fixture.records(queue, good.size())).extracting(Envelopes::number).isEqualTo(good);
      assertThat(TaskCounters.of(queue).get("ConnectionsLost")).isEqualTo(0L);
      assertThat(TaskCounters.of(queue).get("SettlementFailures")).isNotEqualTo(0L);
    } finally {
      redis.run(Command.CONFIG, "SET", "maxmemory", "0");
    }

    Await.until("it is rejected", LIMIT, () -> TaskCounters.of(queue).get("Rejected").equals(1L));
    assertThat(redis.run(Command.XLEN, queue + ".dlq")).isEqualTo("1");
    fixture.rest().delete(queue);
  }

  private static void restartServer() {
    String before = redis.run(Command.INFO, "server").replaceAll("(?s).*run_id:(\\w+).*", "$1");
    try {
      redis.run(() -> "DEBUG".getBytes(UTF_8), "RESTART");
    } catch (JedisException e) {
      // Its answer.
    }
    Await.until(
        "the server is back",
        LIMIT,
        () -> {
          try {
            return !redis.run(Command.INFO, "server").contains(before);
          } catch (JedisException e) {
            return false;
          }
        });
  }

  @Test
  void validationTellsAListFromAStreamAndMakesNothing() throws Exception {
    Map<String, String> settings = example().settings();
    settings.put("redis.queues", "checked");
    assertThat(errors(settings)).isEmpty();
    assertThat(redis.run(Command.EXISTS, "checked")).isEqualTo("0");

    redis.run(Command.RPUSH, "checked", "no stream");
    assertThat(errors(settings))
        .singleElement()
        .satisfies(error -> {
          assertThat(error.key()).isEqualTo("redis.queues");
          assertThat(error.errors().toString()).contains("than a stream", "redis.queue.type");
        });
  }

  private static List<ConfigErrors> errors(Map<String, String> settings) {
    return fixture.rest().validate(settings.get("connector.class"), settings);
  }
}
