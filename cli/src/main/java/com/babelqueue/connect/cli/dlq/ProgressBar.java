package com.babelqueue.connect.cli.dlq;

import com.babelqueue.connect.cli.console.Terminal;
import com.babelqueue.connect.sink.reinject.redrive.TopicRange;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/** Shows how far a command has read a topic, on a terminal only. For one thread. */
final class ProgressBar {
  private static final int WIDTH = 24;
  private static final long REFRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Terminal terminal;
  private final TopicRange range;
  private long shownAt = System.nanoTime() - REFRESH_NANOS;

  ProgressBar(Terminal terminal, TopicRange range) {
    this.terminal = terminal;
    this.range = range;
  }

  /** Updates the bar, assuming that partitions are read in order. */
  void show(TopicPartition partition, long offset, Supplier<String> text) {
    if (!terminal.isInteractive() || System.nanoTime() - shownAt < REFRESH_NANOS) {
      return;
    }
    shownAt = System.nanoTime();
    long done = Math.max(0, offset - range.start(partition.partition()));
    for (int before = 0; before < partition.partition(); before++) {
      done += range.end(before) - range.start(before);
    }
    double share = Math.min(1, done / (double) Math.max(1, range.size()));
    int filled = (int) (share * WIDTH);
    terminal.progress(
        String.format(
            Locale.ROOT,
            "[%s%s] %3d%%  %s",
            "#".repeat(filled),
            "-".repeat(WIDTH - filled),
            (int) (share * 100),
            text.get()));
  }
}
