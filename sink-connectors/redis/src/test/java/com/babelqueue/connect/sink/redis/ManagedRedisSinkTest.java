package com.babelqueue.connect.sink.redis;

import static com.babelqueue.connect.sink.redis.OpenSender.envelope;
import static com.babelqueue.connect.sink.redis.OpenSender.outcome;
import static com.babelqueue.connect.sink.redis.OpenSender.probe;
import static com.babelqueue.connect.testbroker.redis.RedisService.ELASTICACHE_SERVERLESS;
import static com.babelqueue.connect.testbroker.redis.RedisService.ENTERPRISE_SHARDS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.harness.TlsMaterial;
import com.babelqueue.connect.testbroker.redis.RedisServiceProfile;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Protocol.Command;

/** The sender under the rules of managed services. */
@SystemTest
class ManagedRedisSinkTest {
  private static RedisTestBroker server;
  private static TempDirectory directory;
  private static TlsMaterial tls;

  @BeforeAll
  static void start() {
    server = RedisTestBroker.start();
    directory = TempDirectory.create("managed-redis");
    tls = TlsMaterial.create(directory, TlsListener.FOR_KNOWN_CLIENTS);
  }

  @AfterAll
  static void stop() {
    server.close();
    directory.close();
  }

  @Test
  void aRefusedPartOfABatchHoldsBackTheRest() throws Exception {
    try (RedisServiceProfile profile =
            new RedisServiceProfile(ELASTICACHE_SERVERLESS, server, tls);
        OpenSender sender = open(profile, "parts")) {
      assertOutage(sender, batch("parts", 9_000));
      sender.reopen();

      SendProbe[] batch = batch("parts", 9_000);
      batch[0].whenDone(() -> server.run(Command.CONFIG, "SET", "maxmemory", "1"));
      batch[4_000].whenDone(() -> server.run(Command.CONFIG, "SET", "maxmemory", "0"));
      sender.send(batch);

      List<String> first = server.list("parts");
      assertThat(first)
          .hasSizeBetween(3_900, 3_997)
          .isEqualTo(IntStream.range(0, first.size()).mapToObj(OpenSender::envelope).toList());
      for (int i = 0; i < batch.length; i++) {
        assertThat(outcome(batch[i]).kind()).isEqualTo(i < first.size() ? Kind.SENT : Kind.RETRY);
      }
    }
  }

  @Test
  void aServerThatTookALargeBatchGetsWholeOnesAfterAnIdleTimeout() throws Exception {
    try (RedisServiceProfile profile = new RedisServiceProfile(ENTERPRISE_SHARDS, server, tls);
        OpenSender sender = open(profile, "idle")) {
      sender.send(batch("idle", 5_000));
      profile.idleTimeout().run();
      assertOutage(sender, batch("idle", 5_000));
      sender.reopen();

      long pushes = server.calls("rpush");
      sender.send(batch("idle", 5_000));

      assertThat(server.calls("rpush")).isEqualTo(pushes + 1);
      assertThat(server.ready("idle")).isEqualTo(10_000);
    }
  }

  @Test
  void laravelNeedsAHashTagAndNoClockInScripts() throws Exception {
    String queue = "queues:{mail}";
    try (RedisServiceProfile profile =
            new RedisServiceProfile(ELASTICACHE_SERVERLESS, server, tls);
        OpenSender sender = open(profile, queue, "redis.laravel", "true")) {
      Map<String, String> settings = server.sink("queues:mail", profile.address());
      settings.putAll(profile.connection());
      settings.putAll(
          Map.of(
              "name",
              "mail",
              "topics",
              "orders",
              "redis.laravel",
              "true",
              "redis.mode",
              "standalone"));
      assertThat(ConfigErrors.byKey(new RedisSinkConnector(), settings).get("redis.queue"))
          .singleElement()
          .asString()
          .contains("hash tag");

      assertOutage(sender, batch(queue, 2_500));
      sender.reopen();
      sender.send(batch(queue, 2_500));
      sender.send(
          SendProbe.of(
              SendProbe.envelope(queue, envelope(1).getBytes(UTF_8))
                  .delay(Duration.ofHours(1))
                  .build()));
    }
    long due = System.currentTimeMillis() / 1_000 + 3_600;
    assertThat(server.ready(queue)).isEqualTo(2_500);
    assertThat(server.client().zscore(queue + ":delayed", envelope(1)))
        .isBetween(due - 600.0, due + 1.0);
  }

  private static SendProbe[] batch(String queue, int size) {
    return IntStream.range(0, size).mapToObj(i -> probe(queue, i)).toArray(SendProbe[]::new);
  }

  private static void assertOutage(OpenSender sender, SendProbe[] batch) {
    assertThatThrownBy(() -> sender.send(batch))
        .isInstanceOfSatisfying(BrokerException.class, e -> assertThat(e.isRetriable()).isTrue());
  }

  private static OpenSender open(RedisServiceProfile profile, String queue, String... more)
      throws BrokerException {
    Stream<String> connection =
        profile.connection().entrySet().stream()
            .flatMap(setting -> Stream.of(setting.getKey(), setting.getValue()));
    return OpenSender.at(
        profile.address(),
        queue,
        Stream.concat(connection, Stream.of(more)).toArray(String[]::new));
  }
}
