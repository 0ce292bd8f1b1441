package com.babelqueue.connect.cli.kafka;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.sink.reinject.deadletter.DeadLetterJoiner;
import com.babelqueue.connect.sink.reinject.redrive.Ledger;
import com.babelqueue.connect.sink.reinject.redrive.TopicRange;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The dead letters of a topic that were not redriven.
 *
 * @param exact false if there were too many to read, so offsets were counted instead
 * @param oldest in ms since the epoch; null if there are none
 */
public record DeadLetterBacklog(
    String topic, long count, boolean exact, @Nullable Long oldest, @Nullable Long newest) {
  /** The most offsets to read from a partition, since the status command must be quick. */
  private static final long MAX_READ = 20_000;

  /**
   * The number of offsets sampled for timestamps at each end of a backlog that exceeds {@link
   * #MAX_READ}.
   */
  private static final long SAMPLE = 100;

  public static DeadLetterBacklog of(KafkaSession kafka, String topic)
      throws BrokerException, InterruptedException {
    TopicRange range = kafka.range(topic);
    Ledger redriven = kafka.redriven(range);
    Tally all = new Tally();
    long count = 0;
    boolean exact = true;
    for (TopicPartition partition : range.partitions()) {
      int number = partition.partition();
      var open =
          LongStream.range(range.start(number), range.end(number))
              .filter(offset -> !redriven.contains(number, offset))
              .summaryStatistics();
      if (open.getCount() == 0) {
        continue;
      }
      long from = open.getMin();
      long to = open.getMax() + 1;
      long before = all.count();
      if (to - from <= MAX_READ) {
        read(kafka, partition, from, to, redriven, all);
        count += all.count() - before;
      } else {
        read(kafka, partition, from, from + SAMPLE, redriven, all);
        read(kafka, partition, to - SAMPLE, to, redriven, all);
        count += open.getCount();
        exact = false;
      }
    }
    return new DeadLetterBacklog(topic, count, exact, all.oldest(), all.newest());
  }

  private static void read(
      KafkaSession kafka,
      TopicPartition partition,
      long from,
      long to,
      Ledger redriven,
      Tally tally)
      throws BrokerException, InterruptedException {
    DeadLetterJoiner joiner =
        new DeadLetterJoiner(
            partition,
            0,
            letter -> {
              if (!redriven.contains(partition.partition(), letter.offset())) {
                tally.add(letter);
              }
            });
    kafka.read(partition, from, to, joiner, offset -> true);
  }
}
