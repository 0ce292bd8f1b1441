package com.babelqueue.connect.sink;

import static com.babelqueue.connect.sink.Records.ORDERS_0;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.BridgeMark;
import com.babelqueue.connect.broker.message.Fingerprint;
import com.babelqueue.connect.broker.message.NativeHeader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.connect.runtime.InternalSinkRecord;
import org.apache.kafka.connect.runtime.errors.ProcessingContext;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A sink skips exactly the records that its bridge's source wrote, and marks its messages. */
class SinkEchoTest {
  private static final byte[] JOB = "job".getBytes(UTF_8);

  @ParameterizedTest
  @CsvSource({
    "move, orders, job, 0, tenant, true",
    "'move,other', orders, job, 0, tenant, true",
    "other, orders, job, 0, tenant, false",
    "move, invoices, job, 0, tenant, false",
    "move, orders, earlier job, 0, tenant, false",
    "move, orders, job, 1, tenant, false",
    "move, orders, job, 0, bq-replay-bypass, false"
  })
  void skipsOnlyTheVeryRecord(
      String bridges, String topic, String value, long time, String added, boolean skips) {
    SinkWalk walk = walk();
    String mark = mark(bridges, topic, value, time);

    walk.put(List.of(Records.raw(ORDERS_0, 0, JOB, BridgeMark.HEADER, mark, added, "1")));

    assertThat(walk.sender.holds).hasSize(skips ? 0 : 1);
    assertThat(walk.metrics.getEchoesSkipped()).isEqualTo(skips ? 1 : 0);
    assertThat(walk.committable(ORDERS_0)).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"CREATE_TIME, 7, true", "CREATE_TIME, 8, false", "LOG_APPEND_TIME, 8, true"})
  void judgesTheRecordAsKafkaHasIt(TimestampType type, long time, boolean skips) {
    SinkWalk walk = walk();
    RecordHeaders headers = new RecordHeaders();
    headers.add(BridgeMark.HEADER, mark("move", "orders", "job", 7).getBytes(UTF_8));
    ConsumerRecord<byte[], byte[]> consumed =
        new ConsumerRecord<>(
            "orders", 0, 0, time, type, 0, 0, null, JOB, headers, Optional.empty());
    SinkRecord transformed =
        new SinkRecord(
            "routed", 0, null, null, null, Map.of("a", 1), 0, 9L, type, null, "orders", 0, 0);

    walk.put(List.of(new InternalSinkRecord(new ProcessingContext<>(consumed), transformed)));

    assertThat(walk.sender.holds).hasSize(skips ? 0 : 1);
  }

  @ParameterizedTest
  @CsvSource({
    "headers.include, tenant",
    "headers.exclude, mq_*",
    "headers.rename, mq_*=x_*",
    "headers.set, mq_bridge="
  })
  void noHeaderSettingRemovesTheMark(String key, String value) {
    OutboundMessage message = sent(mark("other", "orders", "job", 0), key, value);

    assertThat(crossedBy(message, "orders")).containsExactly("other", "move");
  }

  @Test
  void forgetsTheBridgesOfACopiedMark() {
    OutboundMessage message = sent(mark("other", "orders", "earlier job", 0));

    assertThat(crossedBy(message, "orders")).containsExactly("move");
  }

  @ParameterizedTest
  @CsvSource({
    "Sqs, scripted.queue, https://sqs.eu-west-1.amazonaws.com/111111111111/jobs, jobs",
    "ServiceBus, scripted.queue, Jobs, jobs",
    "Pulsar, scripted.queue, persistent://shop/eu/jobs, jobs",
    "Artemis, scripted.queue, queue://all::jobs, jobs",
    "RabbitMq, rabbitmq.exchange, orders, orders paid"
  })
  void namesTheDestinationAsASourceSeesIt(String broker, String key, String value, String seen) {
    OutboundMessage message =
        sent("", "connector.class", broker + "Sink", key, value, TestSinkConfig.ROUTE, "paid");

    assertThat(crossedBy(message, seen.split(" ", -1))).containsExactly("move");
  }

  @ParameterizedTest
  @ValueSource(strings = {"orders", "orders.return-to.out"})
  void namesTheTopicThatTheMessageLeaves(String topic) {
    TopicPartition partition = new TopicPartition(topic, 0);
    SinkWalk walk = walk().open(partition);
    walk.sender.mute = true;
    walk.put(List.of(Records.raw(partition, 0, JOB)));

    BridgeMark mark = markOf(walk.sender.open.remove().message());

    assertThat(mark.mayHaveLeft("orders")).isTrue();
    assertThat(mark.mayHaveLeft("shipping")).isFalse();
  }

  /** The record has left this topic before, and a mirror or an application has written it again. */
  @ParameterizedTest
  @CsvSource({"job, true", "earlier job, false"})
  void aMirroredCopyGoesRoundOnlyOnce(String markedValue, boolean isSkipped) {
    BridgeMark earlier = BridgeMark.parse(mark("move", "west", markedValue, 0)).leaving("orders");

    assertThat(markOf(sent(earlier.text())).mayHaveLeft("west")).isEqualTo(isSkipped);
  }

  @Test
  void withoutTheSettingARecordIsSentWithoutItsMark() {
    assertThat(sent(mark("move", "orders", "job", 0), "bridge.name", "").headers()).isEmpty();
  }

  private static String mark(String bridges, String topic, String value, long time) {
    Fingerprint written = Fingerprint.ofRecord(topic, false, value.getBytes(UTF_8), time);
    return new BridgeMark(List.of(bridges.split(",", -1)), written).text();
  }

  private static SinkWalk walk(String... settings) {
    return SinkWalk.over(
            Stream.concat(
                    Stream.of("bridge.name", "move", "message.format", "auto"), Stream.of(settings))
                .toArray(String[]::new))
        .open(ORDERS_0);
  }

  private static OutboundMessage sent(String mark, String... settings) {
    SinkWalk walk = walk(settings);
    walk.sender.mute = true;
    walk.put(List.of(Records.raw(ORDERS_0, 0, JOB, BridgeMark.HEADER, mark)));
    return walk.sender.open.remove().message();
  }

  private static List<String> crossedBy(OutboundMessage message, String... destination) {
    return markOf(message)
        .crossedBy(Fingerprint.ofMessage(List.of(destination), false, JOB, "", ""))
        .stream()
        .filter(step -> !step.startsWith("v2:"))
        .toList();
  }

  private static BridgeMark markOf(OutboundMessage message) {
    return BridgeMark.parse(NativeHeader.valueOf(message.headers(), BridgeMark.HEADER));
  }
}
