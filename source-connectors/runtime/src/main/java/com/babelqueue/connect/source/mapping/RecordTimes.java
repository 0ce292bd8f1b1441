package com.babelqueue.connect.source.mapping;

import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.RecentTime;
import com.babelqueue.connect.envelope.RecordStamps;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.SourceConfig.TimestampSource;
import java.time.Clock;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Chooses records' timestamps according to {@code kafka.timestamp} (KFK-1). A null timestamp lets
 * the producer set the current time. Only the engine's thread may call {@link #ofEnvelope}; any
 * thread may call the other methods.
 */
final class RecordTimes {
  private final TimestampSource source;
  private final long maxAheadMillis;
  private final boolean needsTimestamp;
  private final Clock clock;
  private final Clock timestampClock;
  private final RecordStamps stamps;

  /** Whether {@code auto} also covers MeshEvent, which stamps a time and has no setting for it. */
  private final boolean coversMeshEvents;

  /**
   * @param clock the clock against which messages' times are checked
   * @param timestampClock the clock for records' timestamps; a preview's is fixed in the past
   */
  RecordTimes(SourceConfig config, Clock clock, Clock timestampClock) {
    this.source = config.timestamp();
    this.maxAheadMillis = SourceConfig.TIMESTAMP_MAX_AHEAD.of(config);
    // A transform may need a timestamp, as InsertField and TimestampRouter do. A mark includes it.
    this.needsTimestamp = config.hasTransforms() || !config.bridgeName().isEmpty();
    this.clock = clock;
    this.timestampClock = timestampClock;
    this.stamps = new RecordStamps(maxAheadMillis);
    this.coversMeshEvents =
        source == TimestampSource.AUTO
            && config.originalsStrings().values().stream()
                .anyMatch(value -> String.valueOf(value).strip().endsWith(".MeshEvent"));
  }

  /** Returns an envelope's timestamp; null if it must be used and is too far in the future. */
  @Nullable Stamp ofEnvelope(Delivery delivery, Envelope envelope) {
    long created = envelope.createdAt();
    if (created < 0 || source == TimestampSource.RECEIVED) {
      return new Stamp(ofMessage(delivery), null);
    }
    if (source != TimestampSource.AUTO) {
      return created - clock.millis() > maxAheadMillis ? null : new Stamp(created, null);
    }
    long stamp = stamps.next(created, clock.millis());
    return stamp == created
        ? new Stamp(created, null)
        : new Stamp(Math.min(stamp, timestampClock.millis()), created);
  }

  /** Explains why {@link #ofEnvelope} returned null. */
  Poison tooFarAhead() {
    return new Poison(
        Poison.TIMESTAMP,
        "meta.created_at is further in the future than the kafka.timestamp.max.ahead.ms of "
            + maxAheadMillis
            + " ms");
  }

  /** Returns the timestamp for a record without {@code meta.created_at}. */
  @Nullable Long ofMessage(Delivery delivery) {
    Long own = source == TimestampSource.MESSAGE ? MessageTime.own(delivery) : null;
    if (own != null && own - clock.millis() <= maxAheadMillis) {
      return own;
    }
    return needsTimestamp ? timestampClock.millis() : null;
  }

  /** Returns a transform's result, with a timestamp that {@code kafka.timestamp} allows. */
  SourceRecord afterTransform(SourceRecord copy) {
    return coversMeshEvents ? withRecentTime(copy) : copy;
  }

  /** Returns the record if its timestamp is recent, and otherwise a copy with the current time. */
  SourceRecord withRecentTime(SourceRecord record) {
    Long time = record.timestamp();
    return time != null && RecentTime.isRecent(time, clock.millis())
        ? record
        : record.newRecord(
            record.topic(),
            record.kafkaPartition(),
            record.keySchema(),
            record.key(),
            record.valueSchema(),
            record.value(),
            timestampClock.millis(),
            record.headers());
  }

  /**
   * An envelope's timestamp.
   *
   * @param replaced the {@code meta.created_at} that {@code auto} replaced; otherwise null
   */
  record Stamp(@Nullable Long millis, @Nullable Long replaced) {}
}
