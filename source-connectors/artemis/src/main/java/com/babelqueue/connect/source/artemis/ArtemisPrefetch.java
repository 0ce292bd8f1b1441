package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.broker.artemis.internal.BodyLimit;
import com.babelqueue.connect.broker.artemis.internal.ConsumerWindows;
import com.babelqueue.connect.source.flow.ByteBudget;
import com.babelqueue.connect.source.flow.CreditTerms;
import jakarta.jms.MessageConsumer;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The prefetch of one connection: its consumers' windows, and the count and size of what they have
 * buffered. On Artemis, requeuing does not count as a delivery. Thread-safe.
 */
final class ArtemisPrefetch extends ConsumerWindows implements BodyLimit {

  /**
   * The largest prefetch window, which is the client's default. The client refills half the window
   * at a time, which allows about 25,000 messages a second at a 20 ms round trip.
   */
  static final int MAX_WINDOW = 1_000;

  /**
   * The divisor that limits one queue's prefetch window to a quarter of the task's capacity. A
   * quarter suffices, since the client refills credit before it runs out.
   */
  static final int SET_ASIDE = 4;

  static final CreditTerms TERMS = CreditTerms.refilledOnTake(MAX_WINDOW, SET_ASIDE);

  private final ByteBudget budget;
  private final long largest;
  private final SessionSignals signals;

  /** The number of messages in the client's buffers, including those without a body. */
  private final AtomicInteger buffered = new AtomicInteger();

  /**
   * @param largest the most bytes that a body may have
   */
  ArtemisPrefetch(ByteBudget budget, long largest, SessionSignals signals) {
    this.signals = signals;
    this.budget = budget;
    this.largest = largest;
  }

  @Override
  public boolean keeps(int size) {
    return budget.admit(size, false);
  }

  @Override
  public long largest() {
    return largest;
  }

  @Override
  protected void buffered(MessageConsumer consumer, boolean prefetched) {
    buffered.incrementAndGet();
    if (prefetched) {
      signals.setAvailable(consumer);
    }
  }

  @Override
  protected void readEnded() {
    signals.signalAvailable();
  }

  void taken(int size) {
    buffered.decrementAndGet();
    budget.release(size > 0 ? 1 : 0, size, false);
  }

  /**
   * Returns and resets the number of messages still buffered, after their consumers were closed.
   */
  int takeBuffered() {
    return Math.max(0, buffered.getAndSet(0));
  }
}
