package com.babelqueue.connect.source.engine;

import java.time.Duration;
import java.util.function.DoubleSupplier;

/**
 * Decides how far a task reads ahead of Kafka, within its in-flight limits (SOURCE-3). Owned by the
 * engine's thread.
 *
 * <p>Reading more than Kafka can take adds no throughput, and the garbage collector copies the
 * waiting message bodies repeatedly. So a task begins with a part of {@code max.in.flight.bytes},
 * and measures what those bytes wait for. If they mostly wait for round trips to the broker or
 * Kafka, the read-ahead doubles. If they mostly queue in the producer, the read-ahead shrinks by a
 * quarter.
 */
final class ReadAhead {
  /** The shortest measuring period; it covers several round trips to a distant broker. */
  private static final long PERIOD = Duration.ofMillis(200).toNanos();

  /**
   * The read-ahead grows once a message has been in flight this long, so that a held message does
   * not block others.
   */
  private static final long OVERDUE = Duration.ofSeconds(1).toNanos();

  /** A measuring round longer than this had too few messages, so its result is discarded. */
  private static final long QUIET = Duration.ofSeconds(10).toNanos();

  /** The smallest read-ahead: eight full requests of Connect's producer. */
  private static final long MIN_BYTES = 8L << 20;

  /**
   * The initial read-ahead is {@code max.in.flight.bytes} divided by this, but at least {@link
   * #MIN_BYTES}.
   */
  private static final int INITIAL_DIVISOR = 8;

  private final int batch;
  private final long minBytes;
  private final long maxBytes;

  /** The round-trip time of Connect's producer; NaN if unknown. */
  private final DoubleSupplier requestNanos;

  /** Ticker value at which Connect had taken {@link #counted} records. */
  private long countedAt;

  private long counted;

  /** How many records Connect took in the previous {@link #PERIOD}. */
  private long takenLastPeriod;

  private long bytes;

  /**
   * The ticker value at which this measuring round began. A round lasts until {@link #bytes} have
   * arrived, and for at least one {@link #PERIOD}.
   */
  private long roundStart;

  private long arrivedBefore;

  /** The wait for Kafka in this measuring round, in byte-nanoseconds: each byte times its wait. */
  private double waited;

  /** The bytes that have been waiting for Kafka since the ticker value {@link #observedAt}. */
  private long waiting;

  private long observedAt;

  /**
   * Creates the read-ahead. With exactly-once it does not restrict bytes, since larger transactions
   * are more efficient.
   */
  ReadAhead(int batch, long maxBytes, boolean exactlyOnce, DoubleSupplier requestNanos, long now) {
    this.requestNanos = requestNanos;
    this.batch = batch;
    this.maxBytes = maxBytes;
    this.minBytes = exactlyOnce ? maxBytes : Math.max(MIN_BYTES, maxBytes / INITIAL_DIVISOR);
    this.bytes = minBytes;
    this.countedAt = now;
    this.roundStart = now;
    this.observedAt = now;
  }

  /**
   * Returns how many records to read ahead: as many as Connect polls in one {@link #PERIOD}.
   * Reading only one batch ahead would limit throughput. Filling all free capacity would withhold
   * those messages from other consumers during a pause.
   *
   * @param taken how many records Connect has taken since the start
   */
  int records(long taken, long now) {
    long passed = now - countedAt;
    if (passed >= PERIOD) {
      takenLastPeriod = (taken - counted) * PERIOD / passed;
      counted = taken;
      countedAt = now;
    }
    // Counting the current period's records lets the read-ahead double with each round trip after
    // an idle time.
    return (int) Math.max(batch, Math.max(takenLastPeriod, taken - counted));
  }

  /**
   * How many bytes should be in flight; {@link Long#MAX_VALUE} if only the in-flight limit applies.
   */
  long bytes() {
    return bytes < maxBytes ? bytes : Long.MAX_VALUE;
  }

  /**
   * Samples the messages in flight, and adjusts the read-ahead's byte limit.
   *
   * @param arrived the bytes of all messages since the start
   * @param forKafka the bytes that wait for Kafka now
   * @param oldestNanos the age of the oldest message in flight
   */
  void observe(long arrived, long forKafka, long oldestNanos, long now) {
    waited += (double) waiting * (now - observedAt);
    waiting = forKafka;
    observedAt = now;
    long round = now - roundStart;
    if (Math.min(round, oldestNanos) >= OVERDUE) {
      widen();
    } else if (round >= PERIOD && arrived - arrivedBefore >= bytes) {
      // A record waits for two produce requests: the previous one and its own.
      double needed = 2 * requestNanos.getAsDouble() * (arrived - arrivedBefore);
      double share = Double.isNaN(needed) ? 0 : (waited - needed) / round / bytes;
      if (share > 0.5 && oldestNanos < OVERDUE) {
        bytes = Math.max(minBytes, bytes - bytes / 4);
      } else if (share < 0.25) {
        widen();
      }
    } else if (round < QUIET) {
      return;
    }
    roundStart = now;
    arrivedBefore = arrived;
    waited = 0;
  }

  private void widen() {
    bytes += Math.min(bytes, maxBytes - bytes);
  }
}
