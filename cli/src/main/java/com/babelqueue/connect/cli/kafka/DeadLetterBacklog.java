package com.babelqueue.connect.cli.kafka;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.KafkaAdmin.Response;
import com.babelqueue.connect.sink.reinject.deadletter.DeadLetterJoiner;
import com.babelqueue.connect.sink.reinject.redrive.LedgerState;
import com.babelqueue.connect.sink.reinject.redrive.TopicRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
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

  /**
   * Counts the dead letters of several topics together.
   *
   * @param refused receives the failure of each topic that is left out, such as a denial
   */
  public static Map<String, DeadLetterBacklog> of(
      KafkaSession kafka, Set<String> topics, Consumer<BrokerException> refused)
      throws BrokerException, InterruptedException {
    if (topics.isEmpty()) {
      return Map.of();
    }
    List<TopicRange> ranges = kafka.ranges(topics);
    List<Response<LedgerState>> ledgers = kafka.redriven(ranges);
    List<Count> counts = new ArrayList<>();
    for (int i = 0; i < ranges.size(); i++) {
      try {
        counts.add(new Count(ranges.get(i), ledgers.get(i).get()));
      } catch (BrokerException e) {
        report(e, refused);
      }
    }
    SpanReader reader = kafka.reader();
    reader.plan(counts.stream().flatMap(count -> count.spans.stream()).toList());
    Map<String, DeadLetterBacklog> backlogs = new HashMap<>();
    for (Count count : counts) {
      try {
        backlogs.put(count.topic, count.read(reader));
      } catch (BrokerException e) {
        report(e, refused);
      }
    }
    return backlogs;
  }

  private static void report(BrokerException failure, Consumer<BrokerException> refused)
      throws BrokerException {
    if (failure.isRetriable()) {
      throw failure;
    }
    refused.accept(failure);
  }

  /** The offsets that must be read to count one topic's dead letters. */
  private static final class Count {
    private final String topic;
    private final LedgerState redriven;
    private final List<Span> spans = new ArrayList<>();

    /** The number of offsets that were not redriven, for each partition that is only sampled. */
    private final Map<TopicPartition, Long> estimates = new HashMap<>();

    Count(TopicRange range, LedgerState redriven) {
      this.topic = range.topic();
      this.redriven = redriven;
      Span.allOf(range).forEach(this::add);
    }

    private void add(Span all) {
      TopicPartition partition = all.partition();
      var open =
          LongStream.range(all.from(), all.to())
              .filter(offset -> !redriven.contains(partition.partition(), offset))
              .summaryStatistics();
      if (open.getCount() == 0) {
        return;
      }
      Span span = new Span(partition, open.getMin(), open.getMax() + 1);
      if (span.size() <= MAX_READ) {
        spans.add(span);
      } else {
        spans.add(new Span(partition, span.from(), span.from() + SAMPLE));
        spans.add(span.last(SAMPLE));
        estimates.put(partition, open.getCount());
      }
    }

    DeadLetterBacklog read(SpanReader reader) throws BrokerException, InterruptedException {
      Tally all = new Tally();
      long count = estimates.values().stream().mapToLong(Long::longValue).sum();
      for (Span span : spans) {
        long before = all.count();
        DeadLetterJoiner joiner =
            new DeadLetterJoiner(
                span.partition(),
                0,
                letter -> {
                  if (!redriven.contains(span.partition().partition(), letter.offset())) {
                    all.add(letter);
                  }
                });
        reader.read(span, joiner, offset -> true);
        count += estimates.containsKey(span.partition()) ? 0 : all.count() - before;
      }
      return new DeadLetterBacklog(topic, count, estimates.isEmpty(), all.oldest(), all.newest());
    }
  }
}
