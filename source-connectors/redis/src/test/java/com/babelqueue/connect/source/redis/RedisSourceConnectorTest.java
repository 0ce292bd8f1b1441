package com.babelqueue.connect.source.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Protocol.Command;

/** Validation, which names the key at fault, with a real server where it takes one. */
class RedisSourceConnectorTest {
  private static RedisTestBroker broker;

  @BeforeAll
  static void start() {
    broker = RedisTestBroker.start();
    broker.client().set("text", "no list");
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void goodSettingsAreFoundGood() {
    assertThat(errors()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "redis.queue, orders, redis.queue, redis.queues",
    "redis.queues, '', redis.queues, at least one",
    "redis.queues, 'a,a', redis.queues, twice",
    "redis.queues, text, redis.queues, list",
    "redis.queues, text, redis.queues, its type is string",
    "redis.host.and.ports, 127.0.0.1:1, redis.host.and.ports, redis.host.and.ports",
    "redis.host.and.ports, localhost, redis.host.and.ports, host:port",
    "redis.password, wrong, redis.password, password",
    "redis.database, 99, redis.database, DB index",
    "redis.mode, clustered, redis.mode, standalone",
    "redis.processing.list, '${queues}', redis.processing.list, '${queue}'",
    "redis.processing.list, orders, redis.processing.list, of its own",
    "redis.dead.letter.list, '${queue}', redis.dead.letter.list, would be read again",
    "redis.client.name, a b, redis.client.name, spaces",
    "redis.uri, redis://localhost, redis.host.and.ports, Only one"
  })
  void validationNamesTheKeyAtFault(String key, String value, String fault, String word) {
    Map<String, List<String>> errors = errors(key, value);

    assertThat(errors).containsOnlyKeys(fault);
    assertThat(errors.get(fault)).anyMatch(message -> message.contains(word));
  }

  @Test
  void aStreamSourceNamesTheKeysTypeIfTheUserMayAsk() {
    broker.run(Command.ACL, "SETUSER", "untyped", "on", ">secret", "~*", "+@all", "-type");

    assertThat(errors("redis.queues", "text", "redis.queue.type", "stream").get("redis.queues"))
        .anyMatch(message -> message.contains("its type is string"));
    assertThat(
            errors("redis.queues", "text", "redis.username", "untyped", "redis.password", "secret")
                .get("redis.queues"))
        .anyMatch(message -> message.contains("text: the key holds something other than a list"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"lmove", "lrem"})
  void aMissingRightToReceiveIsFoundAndNothingIsMoved(String command) {
    broker.createQueue("rights");
    broker.send("rights", List.of("1", "2", "3"));
    broker.run(Command.ACL, "SETUSER", command, "on", ">secret", "~*", "+@all", "-" + command);

    assertThat(errors("redis.queues", "rights")).isEmpty();
    assertThat(
            errors("redis.queues", "rights", "redis.username", command, "redis.password", "secret"))
        .containsOnlyKeys("redis.username");
    assertThat(broker.list("rights")).containsExactly("1", "2", "3");
  }

  /** Copying a large one would block the server for longer than validation waits. */
  @Test
  void validationFetchesNoMessage() {
    int size = 1024 * 1024;
    broker.createQueue("large");
    broker.send("large", List.of("x".repeat(size)));
    try (TcpProxy proxy = TcpProxy.to(broker.address())) {
      proxy.cutAfterBytes(size / 2);

      assertThat(
              errors("redis.queues", "large", "redis.host.and.ports", "127.0.0.1:" + proxy.port()))
          .isEmpty();
    }
  }

  @Test
  void aClusterNeedsHashTags() {
    Map<String, List<String>> errors =
        errors("redis.mode", "cluster", "validate.connection", "false", "poison.policy", "reject");

    assertThat(errors).containsOnlyKeys("redis.processing.list", "redis.dead.letter.list");
    assertThat(errors.get("redis.processing.list"))
        .singleElement()
        .asString()
        .contains("hash", "queue orders", "{${queue}}:processing:${connector}-${reader}");
    assertThat(errors.get("redis.dead.letter.list"))
        .singleElement()
        .asString()
        .contains("{${queue}}.dlq");
    assertThat(
            errors(
                "redis.mode", "cluster",
                "validate.connection", "false",
                "redis.queues", "{orders},{invoices}:new"))
        .as("queues with a hash tag of their own need no other names")
        .isEmpty();
    assertThat(
            errors(
                "redis.mode", "cluster",
                "validate.connection", "false",
                "redis.processing.list", "{${queue}}:processing:${connector}-${reader}",
                "redis.dead.letter.list", "{${queue}}.dlq"))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "redis.queue.type, stream",
    "redis.processing.list, {${queue}}:processing:${connector}-${reader}"
  })
  void aClusterNeedsNoneForADeadLetterListThatIsNotUsed(String setting, String value) {
    assertThat(errors("redis.mode", "cluster", "validate.connection", "false", setting, value))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"queues:orders,1", "queues:{orders},0"})
  void aClusterNeedsThemForLaravelsOwnKeysToo(String queue, int problems) {
    assertThat(
            errors(
                    "redis.mode", "cluster",
                    "validate.connection", "false",
                    "redis.laravel", "true",
                    "redis.queues", queue,
                    "redis.processing.list", "{${queue}}:processing:${connector}-${reader}",
                    "redis.dead.letter.list", "{${queue}}.dlq")
                .getOrDefault("redis.queues", List.of()))
        .hasSize(problems);
  }

  @Test
  void aServerThatIsNoClusterIsAMistakeInTheMode() {
    assertThat(errors("redis.mode", "cluster", "redis.queues", "{orders}"))
        .containsOnlyKeys("redis.mode");
  }

  @Test
  void queuesNeedProcessingListsOfTheirOwn() {
    for (String queues : List.of("a,b", "a*")) {
      assertThat(errors("redis.queues", queues, "redis.processing.list", "p-${connector}"))
          .containsOnlyKeys("redis.processing.list");
    }
    assertThat(errors("consumers.per.queue", "2", "redis.processing.list", "${queue}:p"))
        .containsOnlyKeys("redis.processing.list");
  }

  @Test
  void aQueueWithOneReaderKeepsItsProcessingListWhereverItMoves() {
    RedisSourceConnector connector = new RedisSourceConnector();
    Map<String, String> props = props("redis.queues", "a,b");
    connector.start(props);

    List<String> lists =
        connector.taskConfigs(2).stream()
            .map(task -> new RedisSourceConfig(task).lists().getFirst().processing())
            .toList();

    assertThat(lists).containsExactly("a:processing:bridge-0", "b:processing:bridge-0");
    connector.stop();
  }

  @Test
  void severalReadersOfAQueueHaveAListEach() {
    RedisSourceConnector connector = new RedisSourceConnector();
    connector.start(props("consumers.per.queue", "2"));

    assertThat(connector.taskConfigs(2))
        .extracting(task -> new RedisSourceConfig(task).lists().getFirst().processing())
        .containsExactly("orders:processing:bridge-0", "orders:processing:bridge-1");
    connector.stop();
  }

  /** A list that a crash left is found whatever other settings the next run has. */
  @Test
  void readersAreCountedForEachQueueByItself() {
    RedisSourceConnector connector = new RedisSourceConnector();
    connector.start(props("redis.queues", "a,b", "consumers.per.queue", "2"));

    List<String> lists =
        connector.taskConfigs(4).stream()
            .map(task -> new RedisSourceConfig(task).lists().getFirst().processing())
            .toList();

    assertThat(lists)
        .containsExactly(
            "a:processing:bridge-0",
            "a:processing:bridge-1",
            "b:processing:bridge-0",
            "b:processing:bridge-1");
    connector.stop();
  }

  private static Map<String, String> props(String... pairs) {
    Map<String, String> props = broker.source("orders", broker.address());
    props.put("name", "bridge");
    props.put("kafka.topic", "orders");
    props.putAll(Stage.envelopeSettings(Map.of()));
    for (int i = 0; i < pairs.length; i += 2) {
      props.put(pairs[i], pairs[i + 1]);
    }
    return props;
  }

  private static Map<String, List<String>> errors(String... pairs) {
    return ConfigErrors.byKey(new RedisSourceConnector(), props(pairs));
  }
}
