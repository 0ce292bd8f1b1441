package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.SideBySide;
import com.babelqueue.connect.broker.artemis.ArtemisFailures;
import com.babelqueue.connect.source.Delivery;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.qpid.jms.JmsMessageAvailableConsumer;

/**
 * The consumers of a session, one for each queue, which come and go with the demand. Only those are
 * looked at that have said that they have something, so idle queues cost no time.
 *
 * <p><b>Leave.</b> Closing a consumer is what takes a broker's leave to push; the broker then puts
 * back what the client had buffered, without any trace on its delivery count. What was taken can
 * still be settled.
 *
 * <p>Owned by the engine's thread.
 */
final class QueueConsumers {
  /**
   * How long the broker is given to put back what a closed consumer had buffered. It does so when
   * its journal has written, after it has answered; a new consumer that came sooner would get what
   * lies behind those messages first.
   */
  static final Duration PUTTING_BACK = Duration.ofMillis(200);

  /** A message may be held for minutes, which must not stall the others. */
  private static final Duration LONGEST_DETACH = Duration.ofSeconds(30);

  /** One look at all queues takes no longer. */
  private static final long LONGEST_LOOK = TimeUnit.MILLISECONDS.toNanos(500);

  /** How long one wait of a consumer without prefetch may keep a wake-up waiting, in ms. */
  private static final long PULL_MILLIS = 50;

  /** How many messages a queue gives before it is the next one's turn. */
  private static final int TURN = 10;

  private final List<String> queues;
  private final Attachment attachment;
  private final Function<String, Session> sessions;
  private final SessionSignals signals;
  private final ArtemisPrefetch prefetch;
  private final DeliveryReader reader;
  private final ArtemisFailures failures;
  private final LongSupplier ticker;

  /** In the order of the queues; empty while nothing is consumed. */
  private final List<QueueLink> links = new ArrayList<>();

  /** Those that are open. */
  private final Map<MessageConsumer, QueueLink> byConsumer = new LinkedHashMap<>();

  /** The prefetch of each that has not earned more. */
  private int share;

  /** Ticker value before which no new consumers come. */
  private long openFrom;

  /** Whose turn it is where each message is asked for. */
  private int turn;

  /** How many more messages that queue may give in this turn. */
  private int leftInTurn;

  /** How many messages went back with closed consumers since {@link #takeRequeued}. */
  private long requeued;

  QueueConsumers(
      List<String> queues,
      Attachment attachment,
      Function<String, Session> sessions,
      SessionSignals signals,
      ArtemisPrefetch prefetch,
      DeliveryReader reader,
      ArtemisFailures failures,
      LongSupplier ticker) {
    this.queues = queues;
    this.attachment = attachment;
    this.sessions = sessions;
    this.signals = signals;
    this.prefetch = prefetch;
    this.reader = reader;
    this.failures = failures;
    this.ticker = ticker;
    this.openFrom = ticker.getAsLong();
  }

  /**
   * Sees to it that there are consumers, with the prefetch that is right now.
   *
   * @param unsettled whether messages that were taken are not settled yet
   * @return false while there are none
   */
  boolean fit(boolean unsettled) throws BrokerException {
    share = prefetch.raise(share);
    if (!links.isEmpty() && prefetch.misfits(share)) {
      close();
    }
    long now = ticker.getAsLong();
    if (links.isEmpty() && openFrom - now <= 0 && !(unsettled && awaitsDetach(now))) {
      prefetch.consumersEnded();
      open(prefetch.wanted());
    }
    if (byConsumer.size() < links.size()) {
      List<QueueLink> due =
          links.stream().filter(link -> link.consumer == null && link.openFrom - now <= 0).toList();
      if (!due.isEmpty()) {
        consume(due);
      }
    }
    return !links.isEmpty();
  }

  /**
   * The link of a closed consumer stays until its messages are settled, and the broker ends the
   * next link to the same subscription along with it.
   */
  private boolean awaitsDetach(long now) {
    return attachment.toTopics() && now - openFrom < LONGEST_DETACH.toNanos();
  }

  long takeRequeued() {
    long count = requeued;
    requeued = 0;
    return count;
  }

  boolean areOpen() {
    return !links.isEmpty();
  }

  /** Whether each message has to be asked for. */
  boolean areWithoutPrefetch() {
    return share == 0;
  }

  void open(int each) throws BrokerException {
    prefetch.grant(each);
    share = each;
    queues.forEach(queue -> links.add(new QueueLink(queue)));
    consume(links);
  }

  private void consume(List<QueueLink> some) throws BrokerException {
    List<MessageConsumer> opened =
        SideBySide.ask(some, "artemis-consume", link -> createConsumer(link.queue));
    for (int i = 0; i < opened.size(); i++) {
      some.get(i).consumer = opened.get(i);
      byConsumer.put(opened.get(i), some.get(i));
      if (share > 0) {
        // What came before the listener was there has said nothing.
        signals.onMessageAvailable(opened.get(i));
      }
    }
  }

  private MessageConsumer createConsumer(String queue) throws BrokerException {
    MessageConsumer consumer = attachment.consume(sessions.apply(queue), queue, failures);
    if (share > 0) {
      ((JmsMessageAvailableConsumer) consumer).setAvailableListener(signals);
    }
    return consumer;
  }

  /** Takes away the broker's leave to push and gives back what the client has buffered. */
  void close() throws BrokerException {
    prefetch.withdraw();
    if (!byConsumer.isEmpty()) {
      SideBySide.ask(
          List.copyOf(byConsumer.keySet()),
          "artemis-close",
          consumer -> {
            close(consumer);
            return consumer;
          });
    }
    requeued += prefetch.takeBuffered();
    boolean buffered = (share > 0 || attachment.toTopics()) && !links.isEmpty();
    links.clear();
    byConsumer.clear();
    if (buffered) {
      postpone();
    }
  }

  /**
   * Gives the broker time again to put back what closed consumers had buffered. ActiveMQ Classic
   * does so only when all that was taken from them is settled. Without effect on open ones.
   */
  void postpone() {
    if (links.isEmpty()) {
      openFrom = ticker.getAsLong() + PUTTING_BACK.toNanos();
    }
  }

  private void close(MessageConsumer consumer) throws BrokerException {
    try {
      consumer.close();
    } catch (JMSException e) {
      throw failures.inUse("cannot stop consuming", e);
    }
  }

  /** Takes what is there, a few of each queue in turn. */
  List<Delivery> look(int max, long maxBytes) throws BrokerException {
    long until = ticker.getAsLong() + LONGEST_LOOK;
    List<Delivery> taken = new ArrayList<>();
    long bytes = 0;
    while (taken.size() < max && bytes < maxBytes && ticker.getAsLong() - until < 0) {
      MessageConsumer next = signals.nextAvailable();
      if (next == null) {
        break;
      }
      QueueLink link = byConsumer.get(next);
      if (link != null) {
        bytes += take(next, link, Math.min(TURN, max - taken.size()), maxBytes - bytes, taken);
      }
    }
    return taken;
  }

  /** Returns the bytes of what it took. */
  private long take(
      MessageConsumer consumer, QueueLink link, int max, long maxBytes, List<Delivery> taken)
      throws BrokerException {
    long bytes = 0;
    int count = 0;
    try {
      while (count < max && bytes < maxBytes) {
        Message message = consumer.receiveNoWait();
        if (message == null) {
          break;
        }
        count++;
        bytes += add(link, message, taken);
      }
    } catch (JMSException e) {
      throw failures.inUse("cannot receive from queue " + link.queue, e);
    }
    if (count == max || bytes >= maxBytes) {
      signals.onMessageAvailable(consumer);
    }
    int doublings =
        count == 0 ? 0 : link.doublings(count, prefetch.of(link.queue), ticker.getAsLong());
    for (; doublings > 0; doublings--) {
      if (!prefetch.doubled(link.queue)) {
        takeBackFromIdle();
        break;
      }
    }
    return bytes;
  }

  private int add(QueueLink link, Message message, List<Delivery> taken) {
    Delivery delivery = reader.read(link.queue, message);
    taken.add(delivery);
    return delivery.body().length;
  }

  /** Where nothing is left to give, an idle queue gives its own back. */
  private void takeBackFromIdle() throws BrokerException {
    long now = ticker.getAsLong();
    for (QueueLink link : links) {
      if (link.isIdle(now) && link.consumer != null && prefetch.takeBack(link.queue)) {
        close(link.consumer);
        byConsumer.remove(link.consumer);
        link.consumer = null;
        link.openFrom = now + PUTTING_BACK.toNanos();
        return;
      }
    }
  }

  /** Waits for the first message of a queue whose consumer has no prefetch. */
  List<Delivery> pull(Duration wait) throws BrokerException {
    long until = ticker.getAsLong() + wait.toNanos();
    long millis = Math.max(1, PULL_MILLIS / links.size());
    List<Delivery> taken = new ArrayList<>();
    while (taken.isEmpty() && ticker.getAsLong() - until < 0 && !signals.takeWakeup()) {
      if (leftInTurn == 0) {
        turn = (turn + 1) % links.size();
        leftInTurn = TURN;
      }
      QueueLink link = links.get(turn);
      try {
        Message message = link.consumer == null ? null : link.consumer.receive(millis);
        leftInTurn = message == null ? 0 : leftInTurn - 1;
        if (message != null) {
          add(link, message, taken);
        }
      } catch (JMSException e) {
        throw failures.inUse("cannot receive from queue " + link.queue, e);
      }
    }
    return taken;
  }
}
