package com.babelqueue.connect.source.watch;

import com.babelqueue.connect.source.Delivery;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/** What a {@link MessageRecord} needs from the mapper that made it. Called on the task's thread. */
public interface RecordOrigin {
  boolean hasTransforms();

  /** The dead letter of a refused record; null where {@code poison.policy} wants none. */
  @Nullable MessageRecord letterOfRefused(Delivery delivery);

  /** Whether the routers give this name to the ordinary records of the message's queue. */
  boolean routesRecordsTo(String topic, Delivery delivery);

  /** What goes on in place of a transform's copy of an ordinary record. */
  SourceRecord transformed(Delivery delivery, SourceRecord before, SourceRecord copy);

  /** What the converter gets of a value. Fails where it would garble it. */
  @Nullable Object forConverter(@Nullable Object value, Delivery delivery);

  /** The Struct in whose field {@code body} the converter needs a dead letter; null for none. */
  @Nullable Schema wrapperOf(@Nullable Schema letter);
}
