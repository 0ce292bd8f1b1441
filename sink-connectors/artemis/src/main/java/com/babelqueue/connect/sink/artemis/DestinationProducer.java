package com.babelqueue.connect.sink.artemis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.artemis.ArtemisFailures;
import com.babelqueue.connect.broker.artemis.ArtemisFailures.Undelivered;
import com.babelqueue.connect.broker.artemis.RoutingType;
import com.babelqueue.connect.broker.artemis.internal.SharedCompletions;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.Send;
import jakarta.jms.CompletionListener;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.qpid.jms.JmsConnection;

/**
 * The JMS producer of one destination. Each producer has its own session, because the client
 * matches confirmations to sends across a session, by a number that is unique only within a
 * producer.
 *
 * <p>Owned by the task thread. Confirmations arrive on the connection's completion thread, which
 * makes no JMS call.
 */
final class DestinationProducer {
  static final String NO_CREDIT = "the broker grants no credit: address or disk is full";

  private static final EscapingLogger LOG = EscapingLogger.of(DestinationProducer.class);

  private final String name;
  private final ArtemisSinkConfig config;
  private final ArtemisFailures failures;
  private final Losses losses;
  private final Session session;
  private final MessageProducer producer;

  private Routes.Found found;

  /** Whether the last wait for credit was in vain. */
  private boolean starved;

  /**
   * The number of unconfirmed sends. The task thread increments it, and the completion thread
   * decrements it.
   */
  private final AtomicInteger pending = new AtomicInteger();

  private DestinationProducer(
      String name,
      Routes.Found found,
      ArtemisSinkConfig config,
      ArtemisFailures failures,
      Losses losses,
      Session session)
      throws JMSException {
    this.name = name;
    this.config = config;
    this.failures = failures;
    this.losses = losses;
    this.session = session;
    this.found = found;
    this.producer = attach(session, found.route());
  }

  private static MessageProducer attach(Session session, Route route) throws JMSException {
    try {
      return session.createProducer(
          route.type() == RoutingType.MULTICAST
              ? session.createTopic(route.name())
              : session.createQueue(route.name()));
    } catch (JMSSecurityException e) {
      if (route.fallback() == null) {
        throw e;
      }
      return session.createProducer(session.createQueue(route.fallback()));
    }
  }

  /**
   * Attaches to a destination.
   *
   * @throws JMSException for example if it does not exist; {@link ArtemisFailures} classifies it
   */
  static DestinationProducer open(
      JmsConnection connection,
      SharedCompletions completions,
      String name,
      Routes.Found found,
      ArtemisSinkConfig config,
      ArtemisFailures failures,
      Losses losses)
      throws JMSException {
    Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
    completions.serve(session);
    boolean opened = false;
    try {
      Route route = found.route();
      if (route.unchecked() && route.type() == RoutingType.ANYCAST) {
        findQueue(session, route.name());
      }
      DestinationProducer made =
          new DestinationProducer(name, found, config, failures, losses, session);
      opened = true;
      return made;
    } finally {
      if (!opened) {
        closeQuietly(session);
      }
    }
  }

  /**
   * Checks that an address has an anycast queue. If the address is only a topic with subscriptions,
   * Artemis confirms anycast messages and discards them.
   *
   * @throws JMSException if there is no queue; other failures, such as a missing browse permission,
   *     are ignored here
   */
  private static void findQueue(Session session, String name) throws JMSException {
    try (QueueBrowser browser = session.createBrowser(session.createQueue(name))) {
      browser.getEnumeration();
    } catch (JMSException e) {
      if (ArtemisFailures.isWrongRoutingType(e)) {
        throw e;
      }
      LOG.debug("Cannot browse queue {}", name, e);
    }
  }

  /** Returns the session that creates messages for {@link #send}. */
  Session session() {
    return session;
  }

  /** Whether the cached route has not expired. */
  boolean isCurrent(long now) {
    return found.isCurrent(now);
  }

  /** Replaces the cached route, or returns false if the newer route needs another producer. */
  boolean renew(Routes.Found newer) {
    boolean same = found.route().leadsTo(newer.route());
    if (same) {
      found = newer;
    }
    return same;
  }

  boolean isStarved() {
    return starved;
  }

  /** Marks a send for retry, since no credit has come. */
  void starve(Send send) {
    starved = true;
    send.retrySoon(NO_CREDIT);
  }

  boolean isIdle() {
    return pending.get() == 0;
  }

  /**
   * Passes a message to the client once there is credit. The client buffers it until the write
   * batch is flushed.
   *
   * @return false, without an outcome, if no credit came in time
   * @throws JMSException if the connection has failed
   */
  boolean send(Message message, Send send) throws JMSException {
    Duration delay = send.message().delay();
    long delayMs = delay == null ? 0 : Math.max(0, delay.toMillis());
    producer.setDeliveryDelay(delayMs);
    pending.incrementAndGet();
    boolean handedOver = false;
    try {
      MessageProperties own = send.message().properties();
      long timeToLive = config.timeToLive(own);
      producer.send(
          message,
          Boolean.FALSE.equals(own.persistent())
              ? DeliveryMode.NON_PERSISTENT
              : DeliveryMode.PERSISTENT,
          config.priority(own),
          // Add the delay to the time to live, which JMS counts from the send. Otherwise the
          // message could expire before it is due.
          timeToLive == 0 ? 0 : timeToLive + delayMs,
          new Completion(send));
      handedOver = true;
      starved = false;
      return true;
    } catch (JMSException e) {
      // A failure that is thrown, rather than passed to the listener, means that nothing was sent.
      if (ArtemisFailures.undelivered(e) == Undelivered.TIMED_OUT) {

        return false;
      }
      throw e;
    } finally {
      if (!handedOver) {
        pending.decrementAndGet();
      }
    }
  }

  /** Closes the session. Never throws. */
  void close() {
    closeQuietly(session);
  }

  private static void closeQuietly(Session session) {
    try {
      session.close();
    } catch (JMSException e) {
      LOG.debug("A session did not close cleanly", e);
    }
  }

  /** Reports one send's outcome on the completion thread. */
  private final class Completion implements CompletionListener {
    private final Send send;

    Completion(Send send) {
      this.send = send;
    }

    @Override
    public void onCompletion(Message message) {
      pending.decrementAndGet();
      send.sent();
    }

    @Override
    public void onException(Message message, Exception failure) {
      pending.decrementAndGet();
      String detail = String.valueOf(failure.getMessage());
      switch (ArtemisFailures.undelivered(failure)) {
        case FULL -> send.refused("queue_full", detail);
        case REFUSED -> send.refused("refused", detail);
        case TOO_LARGE -> send.rejected("too_large", detail);
        case NO_DESTINATION, FORBIDDEN -> destinationFailed(failure);
        case TIMED_OUT ->
            losses.report(
                BrokerException.outage(
                    "no confirmation of a message to " + name + " in time", failure));
        case LOST -> losses.lost(failure);
      }
    }

    /**
     * Handles a destination that was deleted, or whose permission was revoked, after the producer
     * attached.
     */
    private void destinationFailed(Exception failure) {
      if (config.destination().isFixed()) {
        losses.report(failures.queue(name, ArtemisSinkConfig.QUEUE.key(), failure));
      } else {
        send.rejected("destination", String.valueOf(failure.getMessage()));
      }
    }
  }
}
