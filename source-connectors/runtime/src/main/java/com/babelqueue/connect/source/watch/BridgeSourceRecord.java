package com.babelqueue.connect.source.watch;

import com.babelqueue.connect.source.offsets.DeliveryTracking;
import java.util.AbstractMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * A record that references its in-flight message. Connect passes the same object that {@code poll}
 * returned to {@code commitRecord}, so the message needs no lookup (CONNECT-3).
 *
 * <p>Equality is identity: records of two messages with equal content must stay distinct
 * (CONNECT-4).
 */
public final class BridgeSourceRecord extends SourceRecord {
  private final WatchedMessage message;
  private final SourceRecord content;
  private final boolean last;
  private final int attempt;

  /** Whether a dead letter has replaced this record; owned by the task's thread. */
  private boolean replaced;

  /**
   * The offset tracking, if the offset is a position in a stream; otherwise null. Set by the task's
   * thread.
   */
  @Nullable DeliveryTracking log;

  /** Runs whenever the offset's fields are read; null until Connect begins. Task's thread. */
  @Nullable Runnable offsetRead;

  public BridgeSourceRecord(
      WatchedMessage message,
      SourceRecord content,
      Map.Entry<? extends Map<String, ?>, ? extends Map<String, ?>> offset,
      boolean last) {
    super(
        offset.getKey(),
        offset.getValue(),
        content.topic(),
        content.kafkaPartition(),
        content.keySchema(),
        content.key(),
        content.valueSchema(),
        null,
        content.timestamp(),
        content.headers());
    this.message = message;
    this.content = content;
    this.last = last;
    this.attempt = message.attempt;
  }

  public WatchedMessage message() {
    return message;
  }

  /** Whether this is the last record of its message. */
  public boolean isLast() {
    return last;
  }

  RecordProgress progress() {
    return content instanceof MessageRecord own ? own.progress() : new RecordProgress();
  }

  /**
   * Returns the dead letter that replaces this record, with the same offset; null if there is none.
   */
  @Nullable BridgeSourceRecord replace() {
    MessageRecord letter = content instanceof MessageRecord own ? own.replacement() : null;
    if (letter == null) {
      return null;
    }
    replaced = true;
    message.replaced = true;
    return withSameOffset(letter);
  }

  /** Returns the next part of a split dead letter, with the same offset; null if there is none. */
  @Nullable BridgeSourceRecord nextPart() {
    MessageRecord part = content instanceof MessageRecord own ? own.nextPart() : null;
    return part == null ? null : withSameOffset(part);
  }

  private BridgeSourceRecord withSameOffset(MessageRecord letter) {
    return new BridgeSourceRecord(
        message, letter, Map.entry(sourcePartition(), super.sourceOffset()), last);
  }

  /**
   * Returns the offset, which Connect reads after the transforms. A stream's offset advances past a
   * split dead letter only with the last part.
   */
  @Override
  public Map<String, ?> sourceOffset() {
    SplitDeadLetter split = progress().split;
    Map<String, ?> offset =
        log != null && split != null && split.hasNext()
            ? log.offsetOf(message, false).getValue()
            : super.sourceOffset();
    return offsetRead == null ? offset : watched(offset, offsetRead);
  }

  private static <V> Map<String, V> watched(Map<String, V> offset, Runnable read) {
    return new AbstractMap<>() {
      @Override
      public Set<Entry<String, V>> entrySet() {
        read.run();
        return offset.entrySet();
      }
    };
  }

  void refusedByKafka() {
    if (content instanceof MessageRecord own) {
      own.refusedByKafka();
    }
  }

  /**
   * Whether the message has since been mapped to newer records; Connect may still report this
   * record as dropped (CONNECT-15).
   */
  public boolean isOutdated() {
    return attempt != message.attempt;
  }

  public boolean isReplaced() {
    return replaced;
  }

  /** Wraps a transform's copy so that it is watched too; see {@link MessageRecord#follow}. */
  public SourceRecord follow(SourceRecord copy) {
    return content instanceof MessageRecord own ? own.follow(copy) : copy;
  }

  @Override
  public @Nullable Object value() {
    return content.value();
  }

  @Override
  public @Nullable Schema valueSchema() {
    return content.valueSchema();
  }

  @Override
  public @Nullable Object key() {
    return content.key();
  }

  @Override
  public @Nullable Schema keySchema() {
    return content.keySchema();
  }

  @Override
  public @Nullable Long timestamp() {
    return content.timestamp();
  }

  @Override
  public Headers headers() {
    return content.headers();
  }

  @Override
  public SourceRecord newRecord(
      String topic,
      @Nullable Integer partition,
      @Nullable Schema keySchema,
      @Nullable Object key,
      @Nullable Schema valueSchema,
      @Nullable Object value,
      @Nullable Long timestamp,
      Iterable<Header> headers) {
    return follow(
        super.newRecord(topic, partition, keySchema, key, valueSchema, value, timestamp, headers));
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
