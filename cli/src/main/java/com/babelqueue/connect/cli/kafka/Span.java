package com.babelqueue.connect.cli.kafka;

import com.babelqueue.connect.sink.reinject.redrive.TopicRange;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * Consecutive offsets of one partition.
 *
 * @param to the first offset that is not included
 */
public record Span(TopicPartition partition, long from, long to) {
  /** Returns all offsets of each partition of a topic. */
  public static List<Span> allOf(TopicRange range) {
    return range.partitions().stream()
        .map(at -> new Span(at, range.start(at.partition()), range.end(at.partition())))
        .toList();
  }

  /** Returns the last offsets of this span, at most {@code count} of them. */
  public Span last(long count) {
    return new Span(partition, Math.max(from, to - count), to);
  }

  public long size() {
    return to - from;
  }
}
