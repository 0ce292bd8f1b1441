package com.babelqueue.connect.source.redis;

import static com.babelqueue.connect.contract.ConnectFixture.LIMIT;
import static com.babelqueue.connect.harness.RecordText.headers;
import static com.babelqueue.connect.harness.RecordText.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Protocol.Command;

/** What only Redis has, with the plugin jar in a worker; the rest is RedisSourceContractIT's. */
@SystemTest
class RedisSourceIT {
  private static ConnectFixture<RedisTestBroker> fixture;

  @BeforeAll
  static void start() {
    fixture = ConnectFixture.start(RedisTestBroker.start());
  }

  @AfterAll
  static void stop() {
    fixture.close();
  }

  @Test
  void aBareAndAFramedMessageCrossExactly() {
    String retried = Envelopes.of(7).replace("\"attempts\":0", "\"attempts\":2");
    fixture
        .broker()
        .send(
            "cross",
            NativeMessage.of(
                retried,
                Map.of(
                    "traceparent", "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01",
                    "amount", "0099.900",
                    "bq-job", "urn:babel:other",
                    "blank", " ")));
    fixture.broker().send("cross", List.of(Envelopes.of(8)));

    fixture.connectSource("cross");

    List<ConsumerRecord<byte[], byte[]>> records = fixture.records("cross", 2);
    assertThat(text(records.get(0).value())).isEqualTo(retried);
    assertThat(records.get(0).key()).isNull();
    assertThat(records.get(0).timestamp()).isEqualTo(Envelopes.createdAt());
    assertThat(headers(records.get(0)))
        .containsExactly(
            "bq-job=urn:babel:orders:created",
            "bq-trace-id=6f1c2a52-9f0e-4d27-8a51-000000000007",
            "bq-message-id=0b54b1f2-0000-4000-8000-000000000007",
            "bq-schema-version=1",
            "bq-source-lang=php",
            "bq-attempts=2",
            "amount=0099.900",
            "traceparent=00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01");
    assertThat(text(records.get(1).value())).isEqualTo(Envelopes.of(8));
    assertThat(headers(records.get(1))).hasSize(6);
    fixture.awaitEmpty("cross");
  }

  @Test
  void poisonInAFrameGoesToTheDeadLetterTopicWithItsHeaders() {
    fixture.broker().send("poison", NativeMessage.of("{\"job\": \"x\" ", Map.of("mine", "kept")));
    fixture.connectSource("poison");

    ConsumerRecord<byte[], byte[]> dead = fixture.records("poison.dlq", 1).getFirst();

    assertThat(text(dead.value())).isEqualTo("{\"job\": \"x\" ");
    assertThat(headers(dead))
        .contains("mine=kept", "bq-error-reason=malformed_json", "bq-error-origin=redis:poison");
    fixture.awaitEmpty("poison");
  }

  @Test
  void aFrameOfAnUnknownVersionIsADeadLetterAsItIs() {
    String element = "{\"__bq_frame\":2,\"body\":\"x\"}";
    fixture.broker().send("newer", List.of(element));

    fixture.connectSource("newer");

    ConsumerRecord<byte[], byte[]> dead = fixture.records("newer.dlq", 1).getFirst();
    assertThat(text(dead.value())).isEqualTo(element);
    assertThat(headers(dead)).anyMatch(header -> header.startsWith("bq-error-reason=unreadable"));
  }

  @Test
  void rejectedPoisonMovesToTheDeadLetterListAsItIs() {
    String framed = RedisTestBroker.element(NativeMessage.of("nothing", Map.of("a", "b")));
    fixture.broker().send("rejected", List.of("poison", framed, Envelopes.of(1)));

    fixture.connectSource("rejected", "poison.policy", "reject");

    assertThat(text(fixture.records("rejected", 1).getFirst().value())).isEqualTo(Envelopes.of(1));
    fixture.awaitEmpty("rejected");
    assertThat(fixture.broker().list("rejected.dlq")).containsExactly("poison", framed);
    assertThat(fixture.kafka().topics()).doesNotContain("rejected.dlq");
  }

  /** What was in flight when a connection broke is still the task's, so nothing comes twice. */
  @Test
  void nothingIsLostOrRepeatedWhenConnectionsBreakInMidFlight() {
    int count = 5_000;
    int drops = 5;
    fixture.broker().send("drops", Envelopes.range(0, count));
    try (TcpProxy proxy = TcpProxy.to(fixture.broker().host(), fixture.broker().port());
        TopicReader reader = fixture.kafka().reader("drops")) {
      fixture.connectSource(
          "drops",
          "redis.host.and.ports",
          "127.0.0.1:" + proxy.port(),
          "max.in.flight.messages",
          "200",
          "reconnect.backoff.max.ms",
          "1000");
      for (int i = 1; i <= drops; i++) {
        reader.read(i * count / (drops + 1), LIMIT);
        if (i % 2 == 0) {
          proxy.cutAfterBytes(5_000);
        } else {
          proxy.dropConnections();
        }
      }
      fixture.awaitEmpty("drops");

      assertThat(reader.readToEnd(LIMIT))
          .extracting(Envelopes::number)
          .isEqualTo(IntStream.range(0, count).boxed().toList());
      assertThat(proxy.connections()).as("connections were really broken").isGreaterThan(drops);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"list", "stream"})
  void readsValkey(String type) throws Exception {
    RedisTestBroker.assumeValkey();
    String name = "valkey-" + type;
    try (TestBroker valkey = OpenReceiver.queues(RedisTestBroker.startValkey(), type)) {
      valkey.createQueue(name);
      valkey.send(name, Envelopes.range(0, 500));
      fixture.rest().put(name, ConnectFixture.sourceSettings(valkey, name, name));

      assertThat(fixture.records(name, 500))
          .extracting(record -> text(record.value()))
          .isEqualTo(Envelopes.range(0, 500));
      Await.until("all are settled", LIMIT, () -> valkey.unsettled(name) == 0);
      fixture.rest().delete(name);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"list", "stream"})
  void aMatchedQueueThatBecomesUnreadableStopsNoOther(String type) throws Exception {
    String name = "matched-" + type;
    RedisTestBroker server = fixture.broker();
    TestBroker broker = OpenReceiver.queues(server, type);
    server.run(Command.ACL, "SETUSER", name, "on", ">secret", "+@all", "~*");
    for (String queue : List.of("-good", "-retyped", "-forbidden")) {
      broker.send(name + queue, Envelopes.range(0, 1));
    }
    Map<String, String> settings =
        ConnectFixture.sourceSettings(
            broker, name + "-*", name, "redis.username", name, "redis.password", "secret");
    settings.put("queues.refresh.ms", "1000");
    settings.put("reconnect.backoff.max.ms", "1000");
    fixture.rest().put(name, settings);
    fixture.records(name, 3);

    server.client().set(name + "-retyped", "text");
    server.run(Command.ACL, "SETUSER", name, "resetkeys", "~*-good*", "~*-retyped*", "~*-later*");
    broker.send(name + "-later", Envelopes.range(1, 2));
    fixture.records(name, 4);
    broker.send(name + "-good", Envelopes.range(2, 3));

    assertThat(fixture.records(name, 5)).extracting(Envelopes::number).contains(1, 2);
    fixture.rest().awaitRunning(name, 1, LIMIT);
    fixture.rest().delete(name);
  }

  @Test
  void whatACrashedTaskLeftIsReadFirst() {
    fixture.broker().send("orphans:processing:orphans-0", Envelopes.range(0, 300));
    fixture.broker().send("orphans", Envelopes.range(300, 400));
    fixture.kafka().createTopic("orphans", 1, Map.of());

    fixture.connectSource("orphans");

    assertThat(fixture.records("orphans", 400))
        .extracting(record -> text(record.value()))
        .isEqualTo(Envelopes.range(0, 400));
    fixture.awaitEmpty("orphans");
  }

  @ParameterizedTest
  @CsvSource({
    "redis.mode, cluster, redis.processing.list, {${queue}}:processing:${connector}-${reader}",
    "redis.queue, orders, redis.queue, redis.queues",
    "redis.password, wrong, redis.password, password",
    "redis.host.and.ports, 127.0.0.1:1, redis.host.and.ports, cannot connect"
  })
  void aWorkersValidationNamesTheKeyAtFault(String key, String value, String fault, String word) {
    Map<String, String> settings =
        ConnectFixture.sourceSettings(fixture.broker(), "orders", "orders", key, value);
    settings.put("name", "validated");
    settings.putIfAbsent("redis.dead.letter.list", "{${queue}}.dlq");

    List<ConfigErrors> errors = fixture.rest().validate(settings.get("connector.class"), settings);

    assertThat(errors).singleElement().extracting(ConfigErrors::key).isEqualTo(fault);
    assertThat(errors.getFirst().errors()).anyMatch(message -> message.contains(word));
  }

  @Test
  void aQueueThatIsNoListWhenTheTaskStartsFailsItWithTheKey() {
    fixture.broker().client().set("text", "no list");
    fixture
        .rest()
        .put(
            "failing",
            ConnectFixture.sourceSettings(
                fixture.broker(),
                "text",
                "failing",
                "validate.connection",
                "false",
                "fatal.after.ms",
                "0"));

    assertThat(fixture.rest().awaitTaskFailed("failing", LIMIT))
        .contains("redis.queues")
        .contains("text");
    fixture.rest().delete("failing");
  }
}
