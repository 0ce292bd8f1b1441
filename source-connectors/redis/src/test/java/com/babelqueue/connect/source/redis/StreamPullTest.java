package com.babelqueue.connect.source.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.BridgeMark;
import com.babelqueue.connect.broker.message.Fingerprint;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.questions.Preview;
import com.babelqueue.connect.broker.redis.StreamEntry;
import com.babelqueue.connect.source.Delivery;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamPullTest {
  private static final Map<String, String> SETTINGS =
      Map.of(
          "name", "test",
          "redis.uri", "redis://localhost:1",
          "redis.queues", "orders",
          "redis.queue.type", "stream",
          "kafka.topic", "orders");

  private static final String FIELDS = "{\"a\":\"b\",\"tenant\":\"7\"}";

  private static final String MARK =
      BridgeMark.after(
              List.of(),
              "move",
              Fingerprint.ofMessage(List.of("orders"), false, FIELDS.getBytes(UTF_8), null, ""))
          .text();

  @ParameterizedTest
  @CsvSource({"babelqueue, payload, true", "babelqueue, body, false", "auto, payload, false"})
  void marksFieldsThatAreThePayloadButNotTheBody(String format, String field, boolean inHeaders) {
    RedisSourceConfig config =
        new RedisSourceConfig(
            Map.of(
                "redis.uri", "redis://localhost:1",
                "redis.queues", "orders",
                "kafka.topic", "orders",
                "message.format", format));
    StreamEntry entry =
        new StreamEntry("1-0", List.of(field.getBytes(UTF_8), "{}".getBytes(UTF_8)));

    Delivery delivery =
        Delivery.read(
            "orders",
            entry,
            RedisReceiver.ONLY_EPOCH,
            reading -> StreamPull.read(config, entry, 1, reading));

    assertThat(delivery.hasPayloadInHeaders()).isEqualTo(inHeaders);
  }

  @ParameterizedTest
  @CsvSource({"mq_bridge", "mq_header_mq_bridge"})
  void aMarkAmongTheFieldsIsAHeader(String field) {
    Delivery delivery = read("a", "b", field, MARK, "tenant", "7");

    assertThat(new String(delivery.body(), UTF_8)).isEqualTo(FIELDS);
    assertThat(NativeHeader.valueOf(delivery.headers(), BridgeMark.HEADER)).isEqualTo(MARK);
  }

  @Test
  void aFieldThatOnlyHasTheMarksNameStaysInTheBody() {
    assertThat(new String(read("a", "b", "mq_bridge", "mine").body(), UTF_8))
        .isEqualTo("{\"a\":\"b\",\"mq_bridge\":\"mine\"}");
  }

  @ParameterizedTest
  @CsvSource({
    "auto, move, b, skipped",
    "babelqueue, move, b, skipped",
    "auto, move, changed, dropped",
    "auto, other, b, dropped"
  })
  void previewSkipsOnlyAnEcho(String format, String bridge, String value, String outcome)
      throws Exception {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    settings.putAll(Map.of("message.format", format, "bridge.name", bridge));
    Map<String, String> fields = Map.of("a", value, "mq_bridge", MARK, "tenant", "7");

    Map<String, Object> shown =
        new RedisSourcePreview()
            .open(
                new RedisSourceConnector(),
                settings,
                _ -> Preview.outcome("dropped", null, null),
                _ -> {})
            .apply(Map.of("headers", fields));

    assertThat(shown).containsEntry("outcome", outcome);
    assertThat(shown.get("reason")).isEqualTo(outcome.equals("skipped") ? "echo" : null);
  }

  private static Delivery read(String... fields) {
    StreamEntry entry =
        new StreamEntry("1-0", Stream.of(fields).map(part -> part.getBytes(UTF_8)).toList());
    return Delivery.read(
        "orders",
        entry,
        RedisReceiver.ONLY_EPOCH,
        reading -> StreamPull.read(new RedisSourceConfig(SETTINGS), entry, 1, reading));
  }
}
