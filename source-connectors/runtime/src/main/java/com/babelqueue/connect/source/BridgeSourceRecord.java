package com.babelqueue.connect.source;

import java.nio.ByteBuffer;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.header.Headers;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * A record that remembers the delivery it was made from.
 *
 * <p>Connect hands the very object that {@code poll} returned to {@code commitRecord}, so the way
 * back needs no lookup. Equality is identity: in exactly-once mode Connect keeps pending records in
 * a map keyed by equality, and two messages with the same content must stay two.
 */
final class BridgeSourceRecord extends SourceRecord {
  private final transient Delivery delivery;

  /** What Connect stores with it; null where that has no meaning. Set before it is handed over. */
  private transient Map.@Nullable Entry<Map<String, String>, Map<String, Object>> place;

  /** The part of a message that stands for the value; null for any other record. Likewise. */
  private transient @Nullable ByteBuffer part;

  BridgeSourceRecord(
      Delivery delivery,
      Map<String, ?> sourcePartition,
      Map<String, ?> sourceOffset,
      String topic,
      @Nullable Schema keySchema,
      @Nullable Object key,
      byte @Nullable [] value,
      @Nullable Long timestamp,
      Headers headers) {
    super(
        sourcePartition,
        sourceOffset,
        topic,
        null,
        keySchema,
        key,
        value == null ? Schema.OPTIONAL_BYTES_SCHEMA : Schema.BYTES_SCHEMA,
        value,
        timestamp,
        headers);
    this.delivery = delivery;
  }

  Delivery delivery() {
    return delivery;
  }

  /** Makes a range of a message the value, without a copy until Connect sends this record. */
  BridgeSourceRecord withPart(byte[] content, int from, int to) {
    part = ByteBuffer.wrap(content, from, to - from).slice();
    return this;
  }

  @Override
  public @Nullable Object value() {
    if (part == null) {
      return super.value();
    }
    byte[] copy = new byte[part.remaining()];
    part.get(0, copy);
    return copy;
  }

  /** It goes to Connect now, after those before it. Engine's thread. */
  void handOver() {
    Long position = delivery.position();
    place =
        position == null ? delivery.recorded().handOver() : StoredPosition.with(delivery, position);
  }

  @Override
  public Map<String, ?> sourcePartition() {
    return place == null ? super.sourcePartition() : place.getKey();
  }

  @Override
  public Map<String, ?> sourceOffset() {
    return place == null ? super.sourceOffset() : place.getValue();
  }

  @Override
  public boolean equals(Object other) {
    return this == other;
  }

  @Override
  public int hashCode() {
    return System.identityHashCode(this);
  }
}
