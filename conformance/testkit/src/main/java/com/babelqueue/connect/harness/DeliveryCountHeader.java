package com.babelqueue.connect.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/**
 * Writes a source task's metric {@code HighestDeliveryCount} into each of its records, where it
 * outlives restarts and kills of the worker. Made by the worker; called by the task's thread.
 */
public final class DeliveryCountHeader implements ProducerInterceptor<byte[], byte[]> {
  private static final String HEADER = "highest-delivery-count";
  private static final String CONNECTOR = "counted.connector";

  private TaskCounters counters;

  /** The settings that give it to the producer of a connector with one task. */
  public static Map<String, String> settings(String connector) {
    return Map.of(
        "producer.override.interceptor.classes",
        DeliveryCountHeader.class.getName(),
        "producer.override." + CONNECTOR,
        connector);
  }

  /** The metric when this record was sent; 0 where the task showed none. */
  public static int of(ConsumerRecord<byte[], byte[]> record) {
    String count = RecordText.header(record, HEADER);
    return count == null ? 0 : Integer.parseInt(count);
  }

  @Override
  public void configure(Map<String, ?> settings) {
    counters = TaskCounters.of(settings.get(CONNECTOR).toString());
  }

  @Override
  public ProducerRecord<byte[], byte[]> onSend(ProducerRecord<byte[], byte[]> record) {
    record.headers().add(HEADER, counters.get("HighestDeliveryCount").toString().getBytes(UTF_8));
    return record;
  }

  @Override
  public void onAcknowledgement(RecordMetadata metadata, Exception exception) {}

  @Override
  public void close() {}
}
