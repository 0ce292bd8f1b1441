package com.babelqueue.connect.source.mapping;

import static com.babelqueue.connect.source.mapping.RecordMapperTest.delivery;
import static com.babelqueue.connect.source.mapping.RecordMapperTest.headers;
import static com.babelqueue.connect.source.mapping.RecordMapperTest.map;
import static com.babelqueue.connect.source.mapping.RecordMapperTest.produced;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.SourceTopics;
import com.babelqueue.connect.envelope.PutAsideHeaders;
import com.babelqueue.connect.source.Deliveries;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.TestEnvelopes;
import com.babelqueue.connect.source.TestSourceConfig;
import com.babelqueue.connect.source.engine.EngineWalk;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A message chooses its topic as far as the settings let it, and no further (SOURCE-8). */
class TopicChoiceTest {
  @Test
  void topicTemplatesTakeQueueAndEnvelopeFields() {
    Delivery delivery = delivery(TestEnvelopes.numbered(1)).build();

    String[] settings = {
      SourceConfig.TOPIC.key(), "from.${queue}.${meta.queue}", SourceConfig.TOPIC_ALLOWED, "from.*"
    };
    assertThat(produced(map(delivery, settings)).topic()).isEqualTo("from.q.orders");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "payments",
        "orders",
        "orders-connect-configs",
        "orders-my_connect_statuses",
        "__consumer_offsets",
        "_.consumer_offsets",
        "orders-audit.log"
      })
  void aMessageReachesNoTopicThatTheSettingsDoNotName(String chosen) {
    Delivery delivery =
        delivery(TestEnvelopes.numbered(1).replace("\"queue\":\"orders\"", queue(chosen))).build();
    String[] settings = {
      SourceConfig.TOPIC.key(),
      "${meta.queue}",
      SourceConfig.TOPIC_ALLOWED,
      "orders-*, __consumer*",
      SourceConfig.TOPIC_DENIED.key(),
      "*connect*config*,*connect*status*,orders-audit_log",
      SourceConfig.KEY.key(),
      "id"
    };

    SourceRecord letter = produced(map(delivery, settings));

    assertThat(letter.topic()).isEqualTo("q.dlq");
    assertThat(headers(letter)).contains("bq-error-reason=topic_not_allowed");
  }

  /** A dead letter would stay on its queue for ever since Kafka has no topic of its first name. */
  @ParameterizedTest
  @CsvSource({
    "org.apache.kafka.connect.transforms.RegexRouter, false",
    "io.confluent.connect.transforms.ExtractTopic$Header, false",
    "org.apache.kafka.connect.transforms.HoistField$Value, true",
    "com.babelqueue.connect.transforms.RouteByUrn, true"
  })
  void kafkaIsNotAskedAboutNamesThatATransformChanges(String type, boolean asked) {
    Map<String, String> settings =
        TestSourceConfig.settings(
            "kafka.bootstrap.servers", "localhost:9092",
            "transforms", "first, last",
            "transforms.last.type", type);

    assertThat(new SourceTopics(new ConnectorSettings(settings)).canBeLookedUp()).isEqualTo(asked);
  }

  @ParameterizedTest
  @CsvSource({
    "kafka.topic, shop.${header.rabbitmq.routing.key}, rabbitmq.routing.key=user.gone",
    "kafka.key, group, rabbitmq.routing.key=user.gone",
    "kafka.key, header: rabbitmq.exchange, rabbitmq.exchange=events",
    "kafka.key.fallback, header:rabbitmq.exchange, rabbitmq.exchange=events",
    "kafka.key, id, pulsar.message.id=7:1:-1",
    "kafka.key, header:rabbitmq.app.id, rabbitmq.app.id=own"
  })
  void aDeadLetterKeepsTheMetadataThatChoseItsTopicOrKey(String key, String value, String kept) {
    for (String metadata : List.of("false", "true")) {
      SourceRecord letter =
          produced(
              map(
                  withMetadata(),
                  "message.format",
                  "raw",
                  "kafka.topic",
                  "shop.${queue}.${body.kind}",
                  "kafka.topic.allowed",
                  "shop.order.*",
                  "kafka.key",
                  "queue",
                  "headers.metadata",
                  metadata,
                  "headers.exclude",
                  "*",
                  key,
                  value));

      assertThat(headers(letter))
          .filteredOn(header -> header.matches("(rabbitmq|pulsar)[.].*"))
          .containsExactly(kept);
    }
  }

  @Test
  void anOrdinaryRecordGetsOnlyItsRouteOfTheMetadata() {
    SourceRecord record =
        produced(
            map(
                withMetadata(),
                "message.format",
                "raw",
                "kafka.topic",
                "shop.${header.rabbitmq.routing.key}",
                "kafka.topic.allowed",
                "shop.*",
                "headers.exclude",
                "rabbitmq.app.id"));

    assertThat(record.topic()).isEqualTo("shop.user.gone");
    assertThat(headers(record))
        .containsExactly("rabbitmq.exchange=events", "rabbitmq.routing.key=user.gone");
  }

  @Test
  void aRecordThatATransformRefusesKeepsWhatChoseItsTopicAndKey() {
    RecordMapper mapper =
        new RecordMapper(
            new TestSourceConfig(
                TestSourceConfig.settings(
                    "message.format", "raw",
                    "kafka.topic", "shop.${header.rabbitmq.routing.key}",
                    "kafka.topic.allowed", "shop.*",
                    "kafka.key", "header:rabbitmq.app.id",
                    "headers.exclude", "*")),
            EngineWalk.BINDING,
            null,
            Clock.systemUTC());
    Delivery delivery = withMetadata();
    SourceRecord record = produced(mapper.map(delivery));
    SourceRecord refused =
        new SourceRecord(
            null,
            null,
            "shop.dlq",
            null,
            record.keySchema(),
            record.key(),
            record.valueSchema(),
            record.value(),
            0L,
            new PutAsideHeaders(record.headers()));

    assertThat(headers(mapper.transformed(delivery, record, refused).getFirst()))
        .filteredOn(header -> !header.startsWith("bq-error-"))
        .containsExactly("rabbitmq.app.id=own", "rabbitmq.routing.key=user.gone");
  }

  private static Delivery withMetadata() {
    return delivery("{\"kind\":\"a\\nb\"}")
        .headers(List.of(new NativeHeader("rabbitmq.app.id", "own")))
        .metadata(
            List.of(
                new NativeHeader("rabbitmq.exchange", "events"),
                new NativeHeader("rabbitmq.routing.key", "user.gone"),
                new NativeHeader("rabbitmq.app.id", "the broker's"),
                new NativeHeader("pulsar.message.id", "7:1:-1")))
        .build();
  }

  @ParameterizedTest
  @CsvSource({"header.rabbitmq.routing.key, shop.user.gone", "body.kind, shop.a\\u000ab"})
  void aDeadLetterNamesTheRefusedTopic(String variable, String topic) {
    SourceRecord letter =
        produced(
            map(
                withMetadata(),
                "message.format",
                "raw",
                "kafka.topic",
                "shop.${" + variable + "}",
                "kafka.topic.allowed",
                "shop.order.*"));

    assertThat(headers(letter))
        .filteredOn(header -> header.startsWith("bq-error-detail="))
        .singleElement()
        .asString()
        .contains(topic);
  }

  private static String queue(String name) {
    return "\"queue\":\"" + name + "\"";
  }

  @ParameterizedTest
  @CsvSource({"Shop:Placed, false, 1", "Shop:Placed, true, 0", "'Shop:Placed,orders', false, 0"})
  void validationRefusesQueuesOfWhichNoneGivesALegalTopic(
      String queues, String sanitize, int errors) {
    List<String> problems = new ArrayList<>();
    SourceTopicRules.queueNames(
        new TestSourceConfig(
            TestSourceConfig.settings(
                "kafka.topic",
                "${queue}",
                "kafka.topic.sanitize",
                sanitize,
                "scripted.queues",
                queues)),
        (key, text) -> problems.add(text));

    assertThat(problems)
        .hasSize(errors)
        .allMatch(text -> text.endsWith("[Shop:Placed]; set kafka.topic.sanitize=true"));
  }

  @ParameterizedTest
  @CsvSource({
    "events/subscriptions/s-a,events_subscriptions_s-a,1500",
    "Shop:Placed,Shop_Placed,1500",
    "Order Placed,Order_Placed,1500",
    "dev/AA:BB:CC/temp,dev_AA_BB_CC_temp,1500",
    "::consumer_offsets,__consumer_offsets.dlq,"
  })
  void ordinaryNamesBecomeTopicsButNoInternalOne(String queue, String topic, Long time) {
    SourceConfig config =
        new TestSourceConfig(
            TestSourceConfig.settings(
                "kafka.topic",
                "${queue}",
                "kafka.topic.sanitize",
                "true",
                "kafka.timestamp",
                "message",
                "message.format",
                "raw"));
    Delivery delivery =
        Deliveries.of(queue, new byte[1], "handle", 0)
            .metadata(List.of(new NativeHeader("redis.stream.id", "1500-3")))
            .build();
    SourceRecord record =
        ((RecordMappingResult.Produce)
                new RecordMapper(config, EngineWalk.BINDING, null, Clock.systemUTC()).map(delivery))
            .record();
    assertThat(record.topic()).isEqualTo(topic);
    assertThat(record.timestamp()).isEqualTo(time);
  }
}
