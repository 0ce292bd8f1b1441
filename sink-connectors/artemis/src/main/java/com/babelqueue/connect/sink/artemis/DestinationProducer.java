package com.babelqueue.connect.sink.artemis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.artemis.ArtemisFailures;
import com.babelqueue.connect.broker.artemis.ArtemisFailures.Undelivered;
import com.babelqueue.connect.broker.artemis.RoutingType;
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
 * The producer of one destination, in a session of its own: the client matches confirmations to
 * sends by a number that is unique within a producer only, and looks for it in the whole session.
 *
 * <p>Owned by the task's thread. Confirmations come on the session's thread, which makes no JMS
 * call.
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

  /** Sends without an answer; counted up by the task's thread, down by the session's. */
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
   * @throws JMSException such as that there is none, which {@link ArtemisFailures} judges
   */
  static DestinationProducer open(
      JmsConnection connection,
      String name,
      Routes.Found found,
      ArtemisSinkConfig config,
      ArtemisFailures failures,
      Losses losses)
      throws JMSException {
    Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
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
   * Sees to it that an address has a queue. Where it is a topic's, and has subscriptions, Artemis
   * accepts what is sent to a queue of that name, and throws it away.
   *
   * @throws JMSException when there is none; all else is left to the producer to find out, such as
   *     that the user may not look
   */
  private static void findQueue(Session session, String name) throws JMSException {
    try (QueueBrowser browser = session.createBrowser(session.createQueue(name))) {
      browser.getEnumeration();
    } catch (JMSException e) {
      if (ArtemisFailures.isOtherKind(e)) {
        throw e;
      }
      LOG.debug("Queue {} cannot be looked into", name, e);
    }
  }

  /** What makes messages for {@link #send}. */
  Session session() {
    return session;
  }

  /** Whether its route was looked up lately. */
  boolean isCurrent(long now) {
    return found.isCurrent(now);
  }

  /** Takes a newer lookup; false if that needs another producer. */
  boolean renew(Routes.Found newer) {
    boolean same = found.route().leadsTo(newer.route());
    if (same) {
      found = newer;
    }
    return same;
  }

  boolean isIdle() {
    return pending.get() == 0;
  }

  /**
   * Hands a message to the client, which writes it with its batch when there is credit.
   *
   * @return false when there was none in time; the send has been told to be retried then
   * @throws JMSException when the connection is over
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
          // JMS counts it from the send, so the message could expire before it is due.
          timeToLive == 0 ? 0 : timeToLive + delayMs,
          new Completion(send));
      handedOver = true;
      return true;
    } catch (JMSException e) {
      // Thrown, and not told to the listener, means that it never left.
      if (ArtemisFailures.undelivered(e) == Undelivered.TIMED_OUT) {
        send.retry(NO_CREDIT);
        return false;
      }
      throw e;
    } finally {
      if (!handedOver) {
        pending.decrementAndGet();
      }
    }
  }

  /** Detaches; never throws. */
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

  /** Reports one send's outcome on the session's thread. */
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
      String said = String.valueOf(failure.getMessage());
      switch (ArtemisFailures.undelivered(failure)) {
        case FULL -> send.refused("queue_full", said);
        case REFUSED -> send.refused("refused", said);
        case TOO_LARGE -> send.rejected("too_large", said);
        case NO_DESTINATION, FORBIDDEN -> destinationFailed(failure);
        case TIMED_OUT ->
            losses.report(
                BrokerException.outage(
                    "no confirmation of a message to " + name + " in time", failure));
        case LOST -> losses.lost(failure);
      }
    }

    /** Gone, or closed to the user, since it was opened. */
    private void destinationFailed(Exception failure) {
      if (config.destination().isFixed()) {
        losses.report(failures.queue(name, ArtemisSinkConfig.QUEUE.key(), failure));
      } else {
        send.rejected("destination", String.valueOf(failure.getMessage()));
      }
    }
  }
}
