package com.babelqueue.connect.source.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.redis.StreamEntry;
import com.babelqueue.connect.source.Delivery;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamPullTest {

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
        new StreamEntry(
            "1-0",
            List.of(field.getBytes(StandardCharsets.UTF_8), "{}".getBytes(StandardCharsets.UTF_8)));

    Delivery delivery =
        Delivery.read(
            "orders",
            entry,
            RedisReceiver.ONLY_EPOCH,
            reading -> StreamPull.read(config, entry, 1, reading));

    assertThat(delivery.hasPayloadInHeaders()).isEqualTo(inHeaders);
  }
}
