package com.babelqueue.connect.sink.rabbitmq;

import static com.babelqueue.connect.contract.PreviewProbe.record;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.PreviewProbe;
import com.babelqueue.connect.contract.PreviewProbe.Shown;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The delivery mode and routing key that a record gets. */
class RabbitMqSinkPreviewTest {
  @ParameterizedTest
  @CsvSource({
    ", true",
    "message.persistent=${header.mq_persistent}, false",
    "message.persistent=false, false",
    "rabbitmq.property.delivery.mode=1, false"
  })
  void aTransientMessageBecomesPersistentUnlessASettingSaysOtherwise(
      String setting, boolean persistent) {
    Shown shown = sink("rabbitmq.queue=orders", setting).show("{}", "mq_persistent=false");

    assertThat(shown.property("persistent")).isEqualTo(persistent);
    assertThat(shown.headers()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"headers.include=tenant", "headers.exclude=mq_*"})
  void noHeaderFilterRemovesATimestampInMilliseconds(String filter) {
    Shown shown =
        sink("rabbitmq.queue=orders", filter).show("{}", "mq_raw_timestamp=1799569467661");

    assertThat(shown.headers()).containsKey("mq_raw_timestamp");
  }

  /** A routing key names queues and bindings, so it must not change as a group does. */
  @Test
  void aKeyThatIsNotUtf8GivesNoRoutingKey() {
    PreviewProbe sink = sink("rabbitmq.exchange=events", "rabbitmq.routing.key=${key}");

    assertThat(sink.show(record(0, new byte[] {-1}, "{}")).get("routing_key")).isEqualTo("");
  }

  private static PreviewProbe sink(String... lines) {
    return PreviewProbe.of(new RabbitMqSinkPreview(), new RabbitMqSinkConnector())
        .with("rabbitmq.uri=amqp://127.0.0.1:1")
        .with(lines);
  }
}
