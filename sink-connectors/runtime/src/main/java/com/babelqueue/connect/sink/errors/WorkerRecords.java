package com.babelqueue.connect.sink.errors;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.envelope.DeadLetterHeaders;
import java.lang.reflect.Method;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * Accesses the consumed record that a worker keeps inside a sink's record for its own dead-letter
 * queue, in a class outside Connect's API (CONNECT-29). Uses only public members. Stateless.
 */
public final class WorkerRecords {
  private WorkerRecords() {}

  /** Returns a copy with the consumed topic, timestamp and bytes. */
  public static SinkRecord unconverted(SinkRecord record) throws ReflectiveOperationException {
    ConsumerRecord<?, ?> consumed = consumed(record);
    ConnectHeaders headers = new ConnectHeaders();
    consumed.headers().forEach(header -> headers.addBytes(header.key(), header.value()));
    return record.newRecord(
        consumed.topic(),
        consumed.partition(),
        null,
        consumed.key(),
        null,
        consumed.value(),
        consumed.timestamp(),
        headers);
  }

  /** Returns the record as it was before the converters and transforms. */
  static ConsumerRecord<?, ?> consumed(SinkRecord record) throws ReflectiveOperationException {
    Object held = holder(record).invoke(record);
    return held instanceof ConsumerRecord<?, ?> consumed
        ? consumed
        : (ConsumerRecord<?, ?>) held.getClass().getMethod("original").invoke(held);
  }

  /**
   * Returns a copy whose dead letter has the consumed bytes and another timestamp. A plain record
   * would not do, since Connect passes that through the converters again.
   *
   * @param keepOriginal whether the replaced timestamp goes into a header
   */
  static SinkRecord restamped(SinkRecord record, long timestamp, boolean keepOriginal)
      throws ReflectiveOperationException {
    ConsumerRecord<?, ?> consumed = consumed(record);
    // Only a record's constructor copies headers within Kafka's public API.
    Headers headers =
        new ProducerRecord<>(consumed.topic(), null, null, null, null, consumed.headers())
            .headers();
    if (keepOriginal && consumed.timestamp() >= 0) {
      headers
          .remove(DeadLetterHeaders.TIMESTAMP)
          .add(DeadLetterHeaders.TIMESTAMP, Long.toString(consumed.timestamp()).getBytes(UTF_8));
    }
    Object copy =
        new ConsumerRecord<>(
            consumed.topic(),
            consumed.partition(),
            consumed.offset(),
            timestamp,
            consumed.timestampType(),
            consumed.serializedKeySize(),
            consumed.serializedValueSize(),
            consumed.key(),
            consumed.value(),
            headers,
            consumed.leaderEpoch());
    Class<?> type = holder(record).getReturnType();
    Object held =
        type.isInstance(copy) ? copy : type.getConstructor(Object.class).newInstance(copy);
    return record.getClass().getConstructor(type, SinkRecord.class).newInstance(held, record);
  }

  /** Returns the accessor of the consumed record, or of the context that holds it. */
  private static Method holder(SinkRecord record) throws NoSuchMethodException {
    try {
      return record.getClass().getMethod("context");
    } catch (NoSuchMethodException olderWorker) {
      return record.getClass().getMethod("originalRecord");
    }
  }
}
