package com.babelqueue.connect.source.redis;

import static com.babelqueue.connect.source.redis.OpenReceiver.bodies;
import static com.babelqueue.connect.source.redis.OpenReceiver.numbered;
import static com.babelqueue.connect.testbroker.redis.RedisService.AZURE_OSS_CLUSTER;
import static com.babelqueue.connect.testbroker.redis.RedisService.ELASTICACHE_SERVERLESS;
import static com.babelqueue.connect.testbroker.redis.RedisService.ENTERPRISE_SHARDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.ClientTimeouts;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.LogWarnings;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.harness.TlsMaterial;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.redis.RedisService;
import com.babelqueue.connect.testbroker.redis.RedisServiceProfile;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Protocol.Command;

/** The source and its idempotency store under the rules of managed services. */
@SystemTest
class ManagedRedisSourceTest {
  private static final String PROCESSING = "redis.processing.list";
  private static final String DEAD_LETTERS = "redis.dead.letter.list";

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

  @BeforeEach
  void empty() {
    server.client().keys("*orders*").forEach(server.client()::del);
  }

  static Stream<Arguments> servicesAndTypes() {
    return Stream.of(RedisService.values())
        .flatMap(service -> Stream.of("list", "stream").map(type -> Arguments.of(service, type)));
  }

  @ParameterizedTest
  @MethodSource("servicesAndTypes")
  void settlesLargeBatchesAndRepeatsNothingInAFailover(RedisService service, String type)
      throws Exception {
    TestBroker queues = OpenReceiver.queues(server, type);
    queues.createQueue("orders");
    queues.send("orders", numbered(0, 4_200));
    try (RedisServiceProfile profile = new RedisServiceProfile(service, server, tls)) {
      Map<String, String> settings =
          settings(profile, OpenReceiver.pairs(type, "poison.policy", "reject"));
      assertThat(errors(withStore(settings, profile))).isEmpty();

      try (OpenReceiver receiver = open(profile, settings)) {
        List<Delivery> received = receiver.receive(4_200);
        assertThat(bodies(received)).isEqualTo(numbered(0, 4_200));
        assertThat(receiver.get().accept(received.subList(0, 4_100))).isEmpty();

        profile.failOver();
        assertOutage(receiver, received.subList(4_100, 4_197));
        receiver.reconnect();
        assertThat(receiver.get().reject(received.subList(4_197, 4_198), "poison")).isEmpty();
        assertThat(receiver.get().release(OpenReceiver.newestFirst(received.subList(4_198, 4_200))))
            .isEmpty();

        List<Delivery> again = receiver.receive(2);
        assertThat(bodies(again)).isEqualTo(numbered(4_198, 4_200));
        assertThat(receiver.get().accept(again)).isEmpty();
      }
    }
    assertThat(queues.unsettled("orders")).isZero();
    assertThat(server.client().exists("{orders}:processing:orders-0")).isFalse();
    assertThat(server.run(type.equals("list") ? Command.LLEN : Command.XLEN, "{orders}.dlq"))
        .isEqualTo("1");
  }

  /** Equal bodies, so that one that is acknowledged twice would take a new message with it. */
  @ParameterizedTest
  @ValueSource(strings = {"list", "stream"})
  void anAcknowledgementOnAConnectionThatTimedOutIsMadeUpFor(String type) throws Exception {
    TestBroker queues = OpenReceiver.queues(server, type);
    queues.createQueue("orders");
    try (RedisServiceProfile profile = new RedisServiceProfile(ENTERPRISE_SHARDS, server, tls);
        OpenReceiver receiver = open(profile, settings(profile, OpenReceiver.pairs(type)))) {
      Runnable timeOut = profile.idleTimeout();
      queues.send("orders", Collections.nCopies(2, "same"));
      List<Delivery> first = receiver.receive(1);
      timeOut.run();

      assertOutage(receiver, first);
      receiver.reconnect();
      queues.send("orders", List.of("last"));

      assertThat(bodies(receiver.receive(2))).containsExactly("same", "last");
    }
  }

  @Test
  void aNodeThatIsAnnouncedByAddressIsVerifiedAgainstTheSeedsName() throws Exception {
    try (RedisServiceProfile profile = new RedisServiceProfile(AZURE_OSS_CLUSTER, server, tls)) {
      assertThat(errors(settings(profile))).isEmpty();

      String byAddress = "127.0.0.1:" + profile.address().getPort();
      assertThat(errors(settings(profile, "redis.host.and.ports", byAddress)))
          .as("no name in the settings is in the certificate")
          .containsOnlyKeys("redis.ssl.verify.hostname");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"ENTERPRISE_SHARDS", "ELASTICACHE_SERVERLESS"})
  void aShardedServerWithOneAddressNeedsAHashTag(RedisService service) throws Exception {
    server.send("orders", List.of("a"));
    try (RedisServiceProfile profile = new RedisServiceProfile(service, server, tls)) {
      Map<String, String> settings = settings(profile, "redis.mode", "standalone");
      settings.keySet().removeAll(List.of(PROCESSING, DEAD_LETTERS));

      Map<String, List<String>> errors = errors(settings);
      assertThat(errors).containsOnlyKeys(PROCESSING);
      assertThat(errors.get(PROCESSING).getFirst())
          .contains("{${queue}}:processing:${connector}-${reader}");
      try (OpenReceiver unvalidated = open(profile, settings)) {
        assertThatThrownBy(() -> unvalidated.receive(1))
            .isInstanceOfSatisfying(
                BrokerException.class, e -> assertThat(e.isRetriable()).isFalse())
            .hasMessageContaining(PROCESSING)
            .hasMessageNotContaining("redis.mode");
      }
      settings.put("redis.queues", "{orders}");
      assertThat(errors(settings)).isEmpty();
    }
    assertThat(server.list("orders")).containsExactly("a");
  }

  @ParameterizedTest
  @ValueSource(strings = {"list", "stream"})
  void aDeadLetterListInAnotherSlotIsOnlyAWarning(String type) throws Exception {
    try (RedisServiceProfile profile = new RedisServiceProfile(ENTERPRISE_SHARDS, server, tls)) {
      Map<String, String> settings = settings(profile, OpenReceiver.pairs(type));
      settings.remove(DEAD_LETTERS);
      assertThat(warnings(settings, DEAD_LETTERS)).isEmpty();

      settings.put("poison.policy", "reject");
      assertThat(warnings(settings, DEAD_LETTERS))
          .singleElement()
          .asString()
          .contains("{${queue}}.dlq");
    }
  }

  @Test
  void laravelNeedsAHashTagAndNoClockInScripts() throws Exception {
    String queue = "queues:{orders}";
    long now = System.currentTimeMillis() / 1_000;
    server.run(
        Command.ZADD, queue + ":delayed", "" + (now - 60), "due", "" + (now + 3_600), "later");
    try (RedisServiceProfile profile =
        new RedisServiceProfile(ELASTICACHE_SERVERLESS, server, tls)) {
      Map<String, String> settings =
          settings(
              profile,
              "redis.laravel",
              "true",
              "redis.mode",
              "standalone",
              "redis.queues",
              "queues:orders");
      assertThat(errors(settings)).containsOnlyKeys("redis.queues");

      settings.put("redis.queues", queue);
      settings.remove(PROCESSING);
      try (OpenReceiver receiver = open(profile, settings)) {
        assertThat(bodies(receiver.receive(1))).containsExactly("due");
      }
    }
    assertThat(server.client().zrange(queue + ":delayed", 0, -1)).containsExactly("later");
  }

  /** Redis Cloud's default is volatile-lru ("Data eviction"), which spares keys without expiry. */
  @Test
  void validationWarnsOfEviction() throws Exception {
    try (RedisServiceProfile profile = new RedisServiceProfile(ENTERPRISE_SHARDS, server, tls)) {
      Map<String, String> settings = withStore(settings(profile), profile);

      evict("1gb", "noeviction");
      assertThat(warnings(settings, "eviction policy")).isEmpty();
      evict("1gb", "volatile-lru");
      assertThat(warnings(settings, "eviction policy"))
          .singleElement()
          .asString()
          .contains("idempotency.store", "volatile-lru");
      evict("1gb", "allkeys-lfu");
      assertThat(warnings(settings, "deletes whole queues")).hasSize(1);
      evict("0", "allkeys-lfu");
      assertThat(warnings(settings, "eviction policy")).isEmpty();
    } finally {
      evict("0", "noeviction");
    }
  }

  private static void evict(String memory, String policy) {
    server.run(Command.CONFIG, "SET", "maxmemory", memory);
    server.run(Command.CONFIG, "SET", "maxmemory-policy", policy);
  }

  private static void assertOutage(OpenReceiver receiver, List<Delivery> done) {
    assertThatThrownBy(() -> receiver.get().accept(done))
        .isInstanceOfSatisfying(BrokerException.class, e -> assertThat(e.isRetriable()).isTrue());
  }

  /** Those of the broker's page. */
  private static Map<String, String> settings(RedisServiceProfile profile, String... pairs) {
    Map<String, String> settings =
        Stage.envelopeSettings(server.source("orders", profile.address()));
    settings.putAll(ClientTimeouts.generous(profile.connection()));
    settings.putAll(Map.of("name", "orders", "kafka.topic", "orders"));
    settings.put(PROCESSING, "{${queue}}:processing:${connector}-${reader}");
    settings.put(DEAD_LETTERS, "{${queue}}.dlq");
    for (int i = 0; i < pairs.length; i += 2) {
      settings.put(pairs[i], pairs[i + 1]);
    }
    return settings;
  }

  /** Validation writes, reads and removes an id. */
  private static Map<String, String> withStore(
      Map<String, String> settings, RedisServiceProfile profile) {
    Map<String, String> all = new HashMap<>(settings);
    all.put("idempotency.store", "redis");
    ClientTimeouts.generous(profile.connection())
        .forEach((key, value) -> all.put("idempotency." + key, value));
    return all;
  }

  private static OpenReceiver open(RedisServiceProfile profile, Map<String, String> settings)
      throws BrokerException {
    return OpenReceiver.at(
        profile.address(),
        settings.get("redis.queues"),
        settings.entrySet().stream()
            .flatMap(setting -> Stream.of(setting.getKey(), setting.getValue()))
            .toArray(String[]::new));
  }

  private static Map<String, List<String>> errors(Map<String, String> settings) {
    return ConfigErrors.byKey(new RedisSourceConnector(), settings);
  }

  /** Those of a validation without errors that contain a text. */
  private static List<String> warnings(Map<String, String> settings, String text) {
    try (LogWarnings log = LogWarnings.collect()) {
      assertThat(errors(settings)).isEmpty();
      return log.lines().stream().filter(line -> line.contains(text)).toList();
    }
  }
}
