package com.babelqueue.connect.cli.dlq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.cli.console.Terminal;
import com.babelqueue.connect.cli.kafka.KafkaSession;
import com.babelqueue.connect.cli.kafka.Span;
import com.babelqueue.connect.sink.reinject.deadletter.DeadLetterJoiner;
import com.babelqueue.connect.sink.reinject.deadletter.StoredDeadLetter;
import com.babelqueue.connect.sink.reinject.redrive.Redrive;
import com.babelqueue.connect.sink.reinject.redrive.TopicRange;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;

/** Reads all messages of a topic, with a progress bar. Stateless. */
final class TopicScan {
  private TopicScan() {}

  /**
   * Passes on each message, partition by partition.
   *
   * @param found gives the number of matches so far, for the progress bar
   */
  static void read(
      KafkaSession kafka,
      Terminal terminal,
      TopicRange range,
      Consumer<StoredDeadLetter> each,
      LongSupplier found)
      throws BrokerException, InterruptedException {
    ProgressBar bar = new ProgressBar(terminal, range);
    List<Span> spans = Span.allOf(range);
    kafka.reader().plan(spans);
    for (Span span : spans) {
      TopicPartition partition = span.partition();
      // Reassembles split dead letters as a redrive does, since filters need the body.
      DeadLetterJoiner joiner = new DeadLetterJoiner(partition, Redrive.largestBody(), each);
      kafka
          .reader()
          .read(
              span,
              joiner,
              offset -> {
                bar.show(partition, offset, () -> Terminal.number(found.getAsLong()) + " found");
                return true;
              });
    }
  }
}
