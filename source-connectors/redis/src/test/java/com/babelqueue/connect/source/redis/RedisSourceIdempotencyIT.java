package com.babelqueue.connect.source.redis;

import static com.babelqueue.connect.contract.ConnectFixture.LIMIT;
import static com.babelqueue.connect.harness.RecordText.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.conformance.Suite;
import com.babelqueue.connect.conformance.SuiteDirectories;
import com.babelqueue.connect.conformance.SuiteTests;
import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.TaskCounters;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** A message that comes twice has one record, with the plugin jar in a worker and a real store. */
class RedisSourceIdempotencyIT {
  private static ConnectFixture<RedisTestBroker> fixture;

  @BeforeAll
  static void start() {
    fixture = ConnectFixture.start(RedisTestBroker.start());
  }

  @AfterAll
  static void stop() {
    fixture.close();
  }

  @TestFactory
  Stream<DynamicContainer> suites() {
    IdempotencyBlocks blocks = new IdempotencyBlocks(fixture);
    return SuiteDirectories.load().stream()
        .filter(RedisSourceIdempotencyIT::hasTheBlocks)
        .map(suite ->
            new SuiteTests(
                    Map.of(
                        "idempotency.dedup_key", blocks::assertKey,
                        "idempotency.sequences", blocks::assertSequence),
                    Map.of())
                .onlyGroup("idempotency")
                .of(suite));
  }

  private static boolean hasTheBlocks(Suite suite) {
    return suite.blocks().stream().anyMatch(block -> block.startsWith("idempotency."));
  }

  @Test
  void aMessageThatIsQueuedTwiceArrivesOnceAlsoAfterTheTaskWasRestarted() {
    fixture.broker().send("twice", List.of(Envelopes.of(1), Envelopes.of(1), Envelopes.of(2)));
    fixture.connectSource("twice", store(fixture.broker().port()));
    fixture.records("twice", 2);
    fixture.awaitEmpty("twice");
    assertThat(TaskCounters.of("twice").byTopic("Deduplicated")).isEqualTo(Map.of("twice", 1L));

    fixture.rest().restart("twice", true);
    fixture.rest().awaitRunning("twice", 1, LIMIT);
    fixture.broker().send("twice", List.of(Envelopes.of(2), Envelopes.of(1), Envelopes.of(3)));

    fixture.records("twice", 3);
    fixture.awaitEmpty("twice");
    assertThat(bodies("twice")).containsExactly(Envelopes.of(1), Envelopes.of(2), Envelopes.of(3));
    assertThat(TaskCounters.of("twice").byTopic("Deduplicated")).isEqualTo(Map.of("twice", 2L));
    fixture.rest().delete("twice");
  }

  @Test
  void everythingArrivesOnceWhenTheStoreIsBack() {
    try (TcpProxy proxy = TcpProxy.to(fixture.broker().host(), fixture.broker().port())) {
      fixture.connectSource("away", store(proxy.port()));
      fixture.broker().send("away", List.of(Envelopes.of(0)));
      fixture.records("away", 1);
      fixture.awaitEmpty("away");
      proxy.refuse();
      proxy.dropConnections();

      fixture.broker().send("away", Envelopes.range(0, 50));
      Await.until(
          "the store is missed",
          LIMIT,
          () -> (Long) TaskCounters.of("away").get("IdempotencyStoreFailures") > 2);
      assertThat(bodies("away")).containsExactly(Envelopes.of(0));
      assertThat(fixture.broker().unsettled("away")).as("nothing is settled").isEqualTo(50);
      assertThat(TaskCounters.of("away").get("Released")).isEqualTo(0L);
      assertThat(TaskCounters.of("away").get("ConnectionsLost")).isEqualTo(0L);
      proxy.accept();

      fixture.records("away", 50);
      fixture.awaitEmpty("away");
      assertThat(bodies("away")).isEqualTo(Envelopes.range(0, 50));
    }
    fixture.rest().delete("away");
  }

  @Test
  void aReplayArrivesAgain() {
    fixture.connectSource("replay", store(fixture.broker().port()));
    fixture.broker().send("replay", List.of(Envelopes.of(1)));
    fixture.records("replay", 1);
    fixture.awaitEmpty("replay");

    fixture
        .broker()
        .send("replay", NativeMessage.of(Envelopes.of(1), Map.of("bq-replay-bypass", "1")));

    assertThat(fixture.records("replay", 2)).hasSize(2);
    fixture.rest().delete("replay");
  }

  @Test
  void aWorkersValidationNamesTheStoreThatItCannotReach() {
    Map<String, String> settings =
        ConnectFixture.sourceSettings(fixture.broker(), "orders", "orders", store(1));
    settings.put("name", "validated");

    List<ConfigErrors> errors = fixture.rest().validate(settings.get("connector.class"), settings);

    assertThat(errors).singleElement().extracting(ConfigErrors::key).isEqualTo("idempotency.store");
  }

  private static String[] store(int port) {
    return new String[] {
      "idempotency.store", "redis",
      "idempotency.redis.host.and.ports", fixture.broker().host() + ":" + port,
      "reconnect.backoff.max.ms", "500"
    };
  }

  private static List<String> bodies(String topic) {
    try (TopicReader reader = fixture.kafka().reader(topic)) {
      List<ConsumerRecord<byte[], byte[]>> all = reader.readToEnd(LIMIT);
      return all.stream().map(record -> text(record.value())).toList();
    }
  }
}
