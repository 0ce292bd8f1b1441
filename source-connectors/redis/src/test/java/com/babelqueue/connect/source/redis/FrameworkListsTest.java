package com.babelqueue.connect.source.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.LogWarnings;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FrameworkListsTest {
  private static RedisTestBroker broker;

  @BeforeAll
  static void start() {
    broker = RedisTestBroker.start();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static List<String> said(LogWarnings warnings) {
    return warnings.lines().stream().filter(line -> line.contains("PluginFindings")).toList();
  }

  @ParameterizedTest
  @CsvSource({
    "shop:mail:wait, false, 'BullMQ, which holds only job ids'",
    "rq:orders, false, 'RQ, which holds only job ids'",
    "celery, false, redis.list.push=left",
    "orders, true, laravel_database_queues:orders"
  })
  void validationWarnsAndRefusesNothing(String queue, String laravel, String warning) {
    Map<String, String> settings = new HashMap<>(broker.source(queue, broker.address()));
    settings.putAll(Map.of("name", "jobs", "kafka.topic", "jobs", "redis.laravel", laravel));
    try (LogWarnings warnings = LogWarnings.collect()) {
      assertThat(ConfigErrors.of(new RedisSourceConnector(), settings)).isEmpty();
      assertThat(said(warnings)).singleElement().asString().contains(queue, warning);
    }
  }

  @ParameterizedTest
  @CsvSource({"bull:mail:wait", "rq:queue:default", "dramatiq:default", "bull:*:wait"})
  void validationRefusesAListOfJobIds(String queue) {
    Map<String, String> settings = new HashMap<>(broker.source(queue, broker.address()));
    settings.putAll(Map.of("name", "jobs", "kafka.topic", "jobs"));

    assertThat(ConfigErrors.of(new RedisSourceConnector(), settings))
        .singleElement()
        .asString()
        .contains("redis.queues", queue, "orphaned");
  }

  @ParameterizedTest
  @CsvSource({"shop:mail:wait", "shop:rq:queue:default", "dramatiq-shop:default"})
  void aTaskWarnsOnceBeforeItTakesAnId(String queue) throws Exception {
    broker.createQueue(queue);
    broker.send(queue, List.of("1"));
    try (LogWarnings warnings = LogWarnings.collect();
        OpenReceiver receiver = OpenReceiver.of(broker, queue)) {
      receiver.reconnect();

      assertThat(said(warnings)).singleElement().asString().contains(queue, "orphaned");
      assertThat(broker.list(queue)).containsExactly("1");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          queue:default | right | {"class":"Mail","args":[],"jid":"b4a5"}               | Sidekiq
          queue:default | left  | {"class":"Mail","args":[],"jid":"b4a5"}               |
          mail          | right | {"properties":{"delivery_info":{},"delivery_tag":"1"}} | Celery
          celery        | left  | {"properties":{"delivery_info":{},"delivery_tag":"1"}} |
          shop:default  | right | 0b1c2d3e-0000-4000-8000-00000000abcd                  | Dramatiq
          orders:eu     | right | {"class":"first"}                                     |
          bulletins     | right | 1                                                     |
          """)
  void theFirstElementTellsWhatTheKeyDoesNot(
      String queue, String push, String element, String framework) throws Exception {
    broker.createQueue(queue);
    broker.send(queue, List.of(element, element));
    try (LogWarnings warnings = LogWarnings.collect();
        OpenReceiver receiver = OpenReceiver.of(broker, queue, "redis.list.push", push)) {
      receiver.receive(1);
      receiver.receive(1);

      assertThat(said(warnings))
          .hasSize(framework == null ? 0 : 1)
          .allMatch(line -> line.contains("queue of " + framework));
    }
  }
}
