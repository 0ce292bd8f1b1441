package com.babelqueue.connect.source.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.TestEnvelopes;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Records and dead letters say by which exchange or SNS topic their message came. */
class RouteHeadersTest {
  private static final String EXCHANGE = "rabbitmq.exchange=events";
  private static final String KEY = "rabbitmq.routing.key=order.paid";
  private static final String TOPIC = "sns.topic.arn=arn:aws:sns:eu-west-1:000000000000:orders";

  /** An ordinary message, an envelope, and an envelope that becomes a dead letter. */
  static Stream<String> bodies() {
    String envelope = TestEnvelopes.numbered(1);
    return Stream.of(
        "{}", envelope, envelope.replace("\"schema_version\":1", "\"schema_version\":2"));
  }

  @ParameterizedTest
  @MethodSource("bodies")
  void addsTheRouteAndNoOtherMetadata(String body) {
    assertThat(added(body, List.of(EXCHANGE, KEY, "rabbitmq.redelivered=false")))
        .containsExactly(EXCHANGE, KEY);
    assertThat(added(body, List.of("sqs.sender.id=AIDA", TOPIC, "sns.message.id=1")))
        .containsExactly(TOPIC);
    assertThat(added(body, List.of("rabbitmq.exchange=", KEY))).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("bodies")
  void obeysTheHeaderFilter(String body) {
    List<String> route = List.of(EXCHANGE, KEY);

    assertThat(added(body, route, "headers.include", "tenant")).isEmpty();
    assertThat(added(body, route, "headers.include", "*.key")).containsExactly(KEY);
    assertThat(added(body, route, "headers.exclude", "*.key")).containsExactly(EXCHANGE);
  }

  @ParameterizedTest
  @MethodSource("bodies")
  void addsEachHeaderOnce(String body) {
    List<String> route = List.of(EXCHANGE, KEY);

    assertThat(added(body, route, "headers.metadata", "true")).isEqualTo(route);
    assertThat(added(body, route, "kafka.key", "header:rabbitmq.routing.key"))
        .containsExactlyInAnyOrderElementsOf(route);
  }

  @ParameterizedTest
  @MethodSource("bodies")
  void namesTheQueueOnlyOnRequest(String body) {
    assertThat(queueHeaders(body, "headers.metadata", "true")).isEmpty();
    assertThat(queueHeaders(body, "headers.queue", "true", "headers.include", "tenant"))
        .containsExactly("mq_source_queue=q");
    assertThat(queueHeaders(body, "headers.queue", "true", "headers.exclude", "*_queue")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"babelqueue.source.queue", "mq_source_queue"})
  void aProducersHeaderThatNamesAQueueIsCopiedLikeAnyOther(String name) {
    Delivery delivery =
        RecordMapperTest.delivery("{}").headers(List.of(new NativeHeader(name, "mine"))).build();

    assertThat(
            RecordMapperTest.headers(
                RecordMapperTest.produced(
                    RecordMapperTest.map(delivery, "message.format", "auto"))))
        .contains(name + "=mine")
        .noneMatch(header -> header.startsWith("mq_types"));
  }

  private static List<String> queueHeaders(String body, String... settings) {
    Delivery delivery = RecordMapperTest.delivery(body).build();
    return RecordMapperTest.headers(
            RecordMapperTest.produced(RecordMapperTest.map(delivery, settings)))
        .stream()
        .filter(header -> header.startsWith("mq_source_queue"))
        .toList();
  }

  private static List<String> added(String body, List<String> metadata, String... settings) {
    Delivery delivery =
        RecordMapperTest.delivery(body)
            .metadata(
                metadata.stream()
                    .map(entry -> entry.split("=", -1))
                    .map(entry -> new NativeHeader(entry[0], entry[1]))
                    .toList())
            .build();
    String[] all =
        Stream.concat(Stream.of("message.format", "auto"), Stream.of(settings))
            .toArray(String[]::new);
    return RecordMapperTest.headers(RecordMapperTest.produced(RecordMapperTest.map(delivery, all)))
        .stream()
        .filter(metadata::contains)
        .toList();
  }
}
