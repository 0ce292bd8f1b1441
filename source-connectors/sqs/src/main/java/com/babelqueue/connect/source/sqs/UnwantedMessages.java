package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.SourceConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Releases the messages that reach a closed connection. SQS gives messages to an abandoned poll
 * too, and they would stay invisible for their timeout. So a connection lets its polls end.
 * Thread-safe.
 */
final class UnwantedMessages {
  /** How often the end of the calls is checked. It is also the time for a call to add messages. */
  private static final long CHECK_MILLIS = 50;

  private static final EscapingLogger LOG = EscapingLogger.of(UnwantedMessages.class);

  private final SqsSourceConfig config;
  private final BlockingQueue<Delivery> unreleased = new LinkedBlockingQueue<>();

  UnwantedMessages(SqsSourceConfig config) {
    this.config = config;
  }

  void add(List<Delivery> deliveries) {
    unreleased.addAll(deliveries);
  }

  /** Releases messages until these calls have ended, which takes at most one long poll. */
  void releaseUntilEndOf(ReceiveCalls receives, SqsSettlement calls) throws InterruptedException {
    Duration limit = SqsSourceConfig.WAIT.of(config).plus(config.settings().requestTimeout());
    long end = System.nanoTime() + limit.toNanos();
    while (System.nanoTime() - end < 0) {
      boolean ended = !receives.areOpen();
      Delivery first = unreleased.poll(CHECK_MILLIS, TimeUnit.MILLISECONDS);
      if (first != null) {
        List<Delivery> deliveries = new ArrayList<>(List.of(first));
        unreleased.drainTo(deliveries);
        release(deliveries, calls);
        receives.settled(deliveries);
      } else if (ended) {
        return;
      }
    }
  }

  private void release(List<Delivery> deliveries, SqsSettlement calls) {
    try {
      calls.changeVisibility(
          Receipt.of(deliveries.stream().filter(this::hasReceivesToSpare).toList()), receipt -> 0);
    } catch (BrokerException e) {
      LOG.debug("Messages stay invisible until their timeout: {}", e.getMessage());
    }
  }

  /**
   * Whether a message has used at most a third of its receives. Any other waits for its timeout:
   * when many tasks stop, or one stops often, their polls could pass it round until SQS
   * dead-letters it.
   */
  private boolean hasReceivesToSpare(Delivery delivery) {
    return isWithinAThird(delivery, Receipt.of(delivery).queue().maxReceives())
        && isWithinAThird(delivery, SourceConfig.MAX_DELIVERIES.of(config));
  }

  private static boolean isWithinAThird(Delivery delivery, int limit) {
    return limit == 0 || 3L * delivery.deliveryCount() <= limit;
  }
}
