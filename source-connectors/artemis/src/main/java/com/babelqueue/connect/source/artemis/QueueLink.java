package com.babelqueue.connect.source.artemis;

import jakarta.jms.MessageConsumer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The consumer of a queue, and how busy it is. Owned by the engine's thread. */
final class QueueLink {
  private static final long SPAN = TimeUnit.SECONDS.toNanos(1);
  private static final long IDLE = TimeUnit.SECONDS.toNanos(10);

  /** So often within {@link #SPAN} only round trips hold a queue up. */
  private static final int ROUNDS = 4;

  /** From two messages on their way to all that make sense in three steps. */
  private static final int LEAP = 3;

  /** As the settings name it. */
  final String queue;

  /** Null while the broker puts back what the last one had. */
  @Nullable MessageConsumer consumer;

  /** Ticker value of the next one. */
  long openFrom;

  /** Messages since {@link #since}, a ticker value. */
  private int messages;

  private long since;

  QueueLink(String queue) {
    this.queue = queue;
  }

  /**
   * Counts messages.
   *
   * @param leave what may be on its way
   * @return how often that is to be doubled: not at all unless they were many times as much
   */
  int doublings(int count, int leave, long now) {
    if (messages == 0 || now - since > SPAN) {
      messages = 0;
      since = now;
    }
    messages += count;
    // The first few may be a burst and no backlog.
    boolean backlog = leave > 1 && messages >= 2 * leave && now - since < SPAN / ROUNDS;
    if (!backlog && messages < ROUNDS * leave) {
      return 0;
    }
    messages = 1;
    since = now;
    return backlog ? LEAP : 1;
  }

  boolean isIdle(long now) {
    return messages > 0 && now - since > IDLE;
  }
}
