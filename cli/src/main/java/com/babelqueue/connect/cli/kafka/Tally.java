package com.babelqueue.connect.cli.kafka;

import com.babelqueue.connect.sink.reinject.deadletter.StoredDeadLetter;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Counts dead letters and tracks their oldest and newest times. For one thread. */
public final class Tally {
  private long count;
  private @Nullable Long oldest;
  private @Nullable Long newest;
  private String example = "";

  public void add(StoredDeadLetter letter) {
    if (count++ == 0) {
      example = position(letter.partition(), letter.offset());
    }
    Long time = letter.timestamp();
    if (time != null) {
      oldest = oldest == null ? time : Math.min(oldest, time);
      newest = newest == null ? time : Math.max(newest, time);
    }
  }

  /** Formats the PARTITION:OFFSET argument of {@code dlq show}. */
  public static String position(TopicPartition partition, long offset) {
    return partition.partition() + ":" + offset;
  }

  public long count() {
    return count;
  }

  /** Returns the oldest time in ms since the epoch; null if there is none. */
  public @Nullable Long oldest() {
    return oldest;
  }

  public @Nullable Long newest() {
    return newest;
  }

  /** Returns the first dead letter's position. */
  public String example() {
    return example;
  }
}
