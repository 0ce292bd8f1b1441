package com.babelqueue.connect.source.watch;

import com.babelqueue.connect.source.Delivery;
import java.util.List;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * The operations that a {@link MessageRecord} needs from the mapper that made it. Called on the
 * task's thread.
 */
public interface RecordOrigin {
  boolean hasTransforms();

  /**
   * Returns a refused record's dead letter, whole or in parts; empty if {@code poison.policy} is
   * reject or fail.
   */
  List<SourceRecord> letterOfRefused(Delivery delivery);

  /** Notes that Kafka has refused a dead letter without a key. Called on the producer's thread. */
  void keylessLetterRefused();

  /**
   * Whether the routing transforms send the ordinary records of the message's queue to this topic.
   */
  boolean routesRecordsTo(String topic, Delivery delivery, long timestamp);

  /**
   * Returns the records that replace a transform's copy of an ordinary record: one record, or the
   * parts of a dead letter.
   */
  List<SourceRecord> transformed(Delivery delivery, SourceRecord before, SourceRecord copy);

  /** Adapts a value to the converter; throws if the converter would garble it. */
  @Nullable Object forConverter(@Nullable Object value, Delivery delivery);

  /**
   * Returns the Struct schema that wraps a dead letter in its {@code body} field; null if the
   * converter needs no wrapper.
   */
  @Nullable Schema wrapperOf(@Nullable Schema letter);
}
