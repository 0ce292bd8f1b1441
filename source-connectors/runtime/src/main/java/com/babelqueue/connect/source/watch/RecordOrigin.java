package com.babelqueue.connect.source.watch;

import com.babelqueue.connect.source.Delivery;
import java.util.List;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/** What a {@link MessageRecord} needs from the mapper that made it. Called on the task's thread. */
public interface RecordOrigin {
  boolean hasTransforms();

  /**
   * The dead letter of a refused record, or its parts; empty where {@code poison.policy} wants
   * none.
   */
  List<SourceRecord> letterOfRefused(Delivery delivery);

  /** Kafka has refused a dead letter that had no key. Producer's thread. */
  void keylessLetterRefused();

  /** Whether the routers give this name to the ordinary records of the message's queue. */
  boolean routesRecordsTo(String topic, Delivery delivery, long timestamp);

  /**
   * What goes on in place of a transform's copy of an ordinary record: one record, or the parts of
   * a dead letter.
   */
  List<SourceRecord> transformed(Delivery delivery, SourceRecord before, SourceRecord copy);

  /** What the converter gets of a value. Fails where it would garble it. */
  @Nullable Object forConverter(@Nullable Object value, Delivery delivery);

  /** The Struct in whose field {@code body} the converter needs a dead letter; null for none. */
  @Nullable Schema wrapperOf(@Nullable Schema letter);
}
