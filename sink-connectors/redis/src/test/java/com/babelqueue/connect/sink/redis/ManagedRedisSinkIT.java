package com.babelqueue.connect.sink.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.harness.TlsMaterial;
import com.babelqueue.connect.testbroker.redis.RedisService;
import com.babelqueue.connect.testbroker.redis.RedisServiceProfile;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The sink in a worker, under the rules of managed services. */
@SystemTest
class ManagedRedisSinkIT {
  private static final List<String> BACKLOG = Envelopes.range(0, 10_000);

  private static RedisTestBroker server;
  private static TempDirectory directory;
  private static TlsMaterial tls;
  private static Stage stage;

  @BeforeAll
  static void start() throws Exception {
    server = RedisTestBroker.start();
    directory = TempDirectory.create("managed-redis");
    tls = TlsMaterial.create(directory, TlsListener.FOR_KNOWN_CLIENTS);
    stage = Stage.startWithoutCrashes(PluginJar.underTest());
    stage.createTopic("orders");
    stage.feed(BACKLOG.stream().map(body -> Stage.record("orders", null, body, Map.of())).toList());
  }

  @AfterAll
  static void stop() {
    stage.close();
    server.close();
    directory.close();
  }

  /** Only exactly-once promises that a failover repeats nothing. */
  @ParameterizedTest
  @CsvSource({
    "ELASTICACHE_SERVERLESS, list, at-least-once",
    "ELASTICACHE_SERVERLESS, stream, at-least-once",
    "ELASTICACHE_SERVERLESS, list, exactly-once",
    "ELASTICACHE_CLUSTER, stream, exactly-once",
    "AZURE_OSS_CLUSTER, list, exactly-once",
    "ENTERPRISE_SHARDS, stream, exactly-once"
  })
  void deliversABacklogInOrder(RedisService service, String type, String guarantee)
      throws Exception {
    TestBroker queues = type.equals("list") ? server : RedisStreamBroker.on(server);
    String queue = String.join("-", service.name(), type, guarantee);
    queues.createQueue(queue);
    try (RedisServiceProfile profile = new RedisServiceProfile(service, server, tls)) {
      Map<String, String> settings =
          Stage.envelopeSinkSettings("orders", 10_000, queues.sink(queue, profile.address()));
      settings.putAll(profile.connection());
      settings.put("delivery.guarantee", guarantee);
      settings.put("kafka.bootstrap.servers", stage.kafka().bootstrapServers());
      settings.put("consumer.override.isolation.level", "read_committed");
      settings.put("consumer.override.max.poll.records", "10000");
      settings.put("consumer.override.max.partition.fetch.bytes", "10000000");
      stage.rest().put(queue, settings);
      if (guarantee.equals("exactly-once")) {
        Await.until(
            "the first have come",
            Stage.LIMIT,
            () -> server.client().exists("{" + queue + "}:kafka-offsets:" + queue));
        profile.failOver();
      }

      assertThat(queues.take(queue, BACKLOG.size(), Stage.LIMIT))
          .extracting(NativeMessage::text)
          .isEqualTo(BACKLOG);
      stage.rest().delete(queue);
    }
  }
}
