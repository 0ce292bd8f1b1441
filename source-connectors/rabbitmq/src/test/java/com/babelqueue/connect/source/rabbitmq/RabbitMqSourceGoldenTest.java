package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.rabbitmq.internal.BinaryStrings;
import com.babelqueue.connect.receivers.ListedMetadata;
import com.babelqueue.connect.receivers.StoredDigests;
import com.babelqueue.connect.source.Delivery;
import com.rabbitmq.client.AMQP.BasicProperties;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The digests and the metadata of messages that RabbitMQ's Java client publishes. */
class RabbitMqSourceGoldenTest extends ReceiverFixture {
  private static final List<String> SAMPLES =
      List.of(
          "rabbitmq, body only",
          "rabbitmq, every property",
          "rabbitmq, binary id and name",
          "rabbitmq, timestamp in milliseconds");

  private static final Date SENT = Date.from(Instant.parse("2026-01-01T00:00:00Z"));

  @AfterEach
  void deleteQueue() throws IOException {
    close();
    channel.queueDelete(queue);
  }

  @ParameterizedTest(name = "{0} queue, headers.metadata={1}")
  @CsvSource({"classic, false", "classic, true", "quorum, false", "quorum, true"})
  void digestsOfDeliveriesAndRedeliveriesAreUnchanged(String type, String metadata)
      throws Exception {
    publishSamples(type);
    open(Map.of("headers.metadata", metadata));
    StoredDigests.assertUnchanged(SAMPLES, receive(SAMPLES.size()));

    reconnect(List.of());

    StoredDigests.assertUnchanged(SAMPLES, receive(SAMPLES.size()));
  }

  @Test
  void metadataHeadersListsWhatTheSourceWrites() throws Exception {
    publishSamples("classic");
    open(Map.of("headers.metadata", "true"));

    List<Delivery> received = receive(SAMPLES.size());

    ListedMetadata.assertMatches(
        "rabbitmq", received.stream().flatMap(delivery -> delivery.metadata().stream()).toList());
  }

  private void publishSamples(String type) throws Exception {
    // The digest includes the routing key, which is the queue's name.
    queue = "golden-digests";
    broker.createQueue(queue, Map.of("x-queue-type", type));
    publish(null, "tick");
    publish(everyProperty(), "{\"order\":7}");
    publish(binaryIdAndHeaderName(), "binary");
    Date milliseconds = Date.from(Instant.ofEpochSecond(SENT.toInstant().toEpochMilli()));
    publish(new BasicProperties.Builder().timestamp(milliseconds).build(), "Date.now()");
  }

  private static BasicProperties everyProperty() {
    Map<String, Object> headers = new HashMap<>();
    headers.put("text", "naïve ☕");
    headers.put("flag", true);
    headers.put("byte", (byte) 1);
    headers.put("short", (short) 2);
    headers.put("int", 3);
    headers.put("long", 1L << 40);
    headers.put("float", 0.5f);
    headers.put("double", 1.5);
    headers.put("decimal", new BigDecimal("9.99"));
    headers.put("time", SENT);
    headers.put("bytes", new byte[] {0, -1});
    headers.put("nothing", null);
    headers.put("table", Map.of("list", List.of("a", 1), "other", "b"));
    return new BasicProperties.Builder()
        .contentType("application/json")
        .contentEncoding("utf-8")
        .headers(headers)
        .deliveryMode(2)
        .priority(3)
        .correlationId("c-1")
        .replyTo("replies")
        .expiration("86400000")
        .messageId("m-1")
        .timestamp(SENT)
        .type("urn:babel:orders:created")
        .userId("guest")
        .appId("shop")
        .clusterId("east")
        .build();
  }

  private static BasicProperties binaryIdAndHeaderName() {
    BasicProperties named = new BasicProperties.Builder().headers(Map.of("mq_hex_ff", 1)).build();
    return BinaryStrings.toPublish(
        BinaryStrings.with(named, BinaryStrings.MESSAGE_ID, new byte[] {0, -1}));
  }
}
