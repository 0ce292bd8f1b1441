package com.babelqueue.connect.source.servicebus;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.servicebus.EntityPath;
import com.babelqueue.connect.broker.servicebus.ServiceBusFailures;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.UnreadableQueues;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Leaves an entity alone for a while that gives nothing now, since it is disabled or throttled or
 * its link does not open, so that others go on; the log has a line when that begins and when it is
 * over. Owned by the engine's thread.
 */
final class EntityPause {
  /** What Service Bus asks for while it throttles; the SDK does not pause for it. */
  private static final Duration PAUSE = Duration.ofSeconds(10);

  private static final EscapingLogger LOG = EscapingLogger.of(EntityPause.class);

  private final EntityPath entity;
  private final ServiceBusFailures failures;
  private final UnreadableQueues unreadable;
  private final Duration linkTimeout;
  private final LongSupplier ticker;

  /** Whether the entity has refused and was not read for long since. */
  private boolean refused;

  /** Ticker value at which it is tried again; meaningless unless it refused. */
  private long next;

  EntityPause(
      EntityPath entity,
      ServiceBusFailures failures,
      UnreadableQueues unreadable,
      Duration linkTimeout,
      LongSupplier ticker) {
    this.unreadable = unreadable;
    this.linkTimeout = linkTimeout;
    this.entity = entity;
    this.failures = failures;
    this.ticker = ticker;
  }

  /**
   * Begins a pause.
   *
   * @param attempted what failed, as the beginning of a sentence
   * @throws BrokerException where the fault is not the entity's alone
   */
  void begin(String attempted, Throwable cause) throws BrokerException {
    BrokerException failure = failures.ofReceiver(attempted + " " + entity, cause);
    if (ServiceBusFailures.isUnanswered(cause)) {
      unreadable.add(entity.toString(), failure);
    } else if (!ServiceBusFailures.isOfEntity(cause)) {
      throw failure;
    } else if (!refused) {
      LOG.warn(
          "{} is disabled or throttled and is tried again every 10 s: {}",
          entity,
          failure.getMessage());
    }
    refused = true;
    next = ticker.getAsLong() + PAUSE.toNanos();
  }

  boolean isOver() {
    return !refused || ticker.getAsLong() - next >= 0;
  }

  Duration linkTimeout() {
    return linkTimeout;
  }

  /**
   * The entity is being read. Without a message, that counts once a new link would have failed.
   *
   * @param delivers whether the new link has brought a message or a session
   */
  void reads(boolean delivers) {
    if (!refused) {
      return;
    }
    long reading = ticker.getAsLong() - next;
    if (delivers || reading > linkTimeout.plus(PAUSE).toNanos()) {
      unreadable.remove(entity.toString());
    }
    if (reading > PAUSE.toNanos() && !unreadable.contains(entity.toString())) {
      refused = false;
      LOG.info("{} is read again", entity);
    }
  }
}
