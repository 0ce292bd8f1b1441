package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.metrics.SkipReason;
import com.babelqueue.connect.harness.Await;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/** A broker's answers to who looks for queues, written by the test's thread. */
final class ScriptedListing implements QueueListing {
  final AtomicInteger looks = new AtomicInteger();
  volatile boolean showsEmptyQueues = true;
  volatile List<String> queues = List.of();
  volatile BrokerException failure;

  /** Answers the next look only; null for nothing. */
  volatile List<String> once;

  /** The queue whose check for dead letters fails. */
  volatile String unavailable;

  @Override
  public String setting() {
    return "scripted.queues";
  }

  @Override
  public Collection<String> list(
      SourceConfig config, String pattern, BiConsumer<String, SkipReason> skipped)
      throws BrokerException {
    looks.incrementAndGet();
    List<String> odd = once;
    once = null;
    BrokerException now = failure;
    if (now != null) {
      throw now;
    }
    return odd == null ? queues : odd;
  }

  @Override
  public List<String> withoutDeadLetters(
      SourceConfig config, List<String> found, BiConsumer<String, SkipReason> skipped) {
    return QueueListing.without(found, this::reasonToSkip, skipped);
  }

  private SkipReason reasonToSkip(String queue) {
    if (queue.equals(unavailable)) {
      return SkipReason.UNAVAILABLE;
    }
    return queue.endsWith("-dead") ? SkipReason.DEAD_LETTERS : null;
  }

  @Override
  public boolean showsEmptyQueues() {
    return showsEmptyQueues;
  }

  void awaitLooks(int more) {
    int until = looks.get() + more;
    Await.until("it looks again", Duration.ofMinutes(1), () -> looks.get() >= until);
  }
}
