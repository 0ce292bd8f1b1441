package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.SideBySide;
import com.babelqueue.connect.broker.artemis.ArtemisFailures;
import com.babelqueue.connect.broker.artemis.internal.WriteBatch;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.flow.ByteBudget;
import com.babelqueue.connect.source.flow.CreditAllocator;
import com.babelqueue.connect.source.flow.CreditAllocator.Grant;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The consumers of a session, one for each queue, which come and go with the demand. Only those are
 * looked at that have said that they have something, so idle queues cost no time.
 *
 * <p>Their windows are the {@link CreditAllocator}'s. Where even one message of each queue is too
 * many, they have none and each message is asked for.
 *
 * <p>Closing a consumer is what takes back its credit; the broker then requeues what the client had
 * buffered, without any trace on its delivery count. What was taken can still be settled. A queue
 * that a standby could take over, or that the broker could purge or delete, keeps its consumer in a
 * pause and while it is idle.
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
  private final Function<String, Session> sessions;
  private final SessionSignals signals;
  private final ArtemisPrefetch prefetch;
  private final DeliveryReader reader;
  private final DeliveryLimits limits;
  private final ArtemisFailures failures;
  private final LongSupplier ticker;

  private final CreditAllocator<String> credit;

  /** By queue, in the order of {@link #queues}. */
  private final Map<String, Link> links = new LinkedHashMap<>();

  /** Those that have a consumer. */
  private final Map<MessageConsumer, Link> byConsumer = new LinkedHashMap<>();

  /** Paused queues whose consumer may have something. */
  private final Set<Link> skipped = new HashSet<>();

  /** The settings' own until {@link #probe}. */
  private Attachment attachment;

  private boolean open;

  /** Whether the consumers have no prefetch. */
  private boolean asking;

  /** Ticker value before which no new consumers come. */
  private long openFrom;

  /** Whose turn it is where each message is asked for. */
  private int turn;

  /** How many more messages that queue may give in this turn. */
  private int leftInTurn;

  QueueConsumers(
      List<String> queues,
      Attachment attachment,
      Function<String, Session> sessions,
      SessionSignals signals,
      ArtemisPrefetch prefetch,
      CreditAllocator<String> credit,
      DeliveryReader reader,
      DeliveryLimits limits,
      ArtemisFailures failures,
      LongSupplier ticker) {
    this.queues = queues;
    this.attachment = attachment;
    this.sessions = sessions;
    this.signals = signals;
    this.prefetch = prefetch;
    this.reader = reader;
    this.limits = limits;
    this.credit = credit;
    this.failures = failures;
    this.ticker = ticker;
    this.openFrom = ticker.getAsLong();
    queues.forEach(queue -> links.put(queue, new Link(queue)));
  }

  /**
   * Sees to it that there are consumers, with the prefetch that is right now.
   *
   * @param unsettled whether messages that were taken are not settled yet
   * @return false while there are none
   */
  boolean fit(boolean unsettled) throws BrokerException {
    boolean asks = mustAsk();
    if (open && asks != asking) {
      close();
    }
    long now = ticker.getAsLong();
    if (!open) {
      if (openFrom - now > 0 || (unsettled && awaitsDetach(now))) {
        return false;
      }
      credit.budget().consumersReplaced();
      credit.restart(queues);
      asking = asks;
      open = true;
    }
    if (!asking) {
      for (Grant<String> grant : credit.due(0, now)) {
        apply(grant, now);
      }
    }
    if (byConsumer.size() < links.size()) {
      consume(
          links.values().stream()
              .filter(link -> link.consumer == null && link.openFrom - now <= 0)
              .toList());
    }
    return true;
  }

  /** One message of each of several queues is assumed to fit until an overflow says otherwise. */
  private boolean mustAsk() {
    ByteBudget budget = credit.budget();
    if (credit.isIsolated()) {
      return true;
    }
    return queues.size() == 1
        ? credit.capacity() < ArtemisPrefetch.SET_ASIDE
        : (asking || budget.isRecovering()) && !budget.canHold(queues.size());
  }

  private void apply(Grant<String> grant, long now) throws BrokerException {
    Link link = link(grant.queue());
    if (grant.window() == 0) {
      if (link.consumer == null || link.unsettled > 0) {
        return;
      }
      // A consumer that stays keeps the credit that it has, which is no longer counted.
      if (!keepsConsumer(link.queue)) {
        prefetch.withdraw(attachment.nameOf(link.queue));
        close(link.consumer);
        byConsumer.remove(link.consumer);
        link.consumer = null;
        link.openFrom = now + PUTTING_BACK.toNanos();
      }
      credit.ended(link.queue);
    }
    int window = Math.max(1, grant.window());
    prefetch.set(attachment.nameOf(link.queue), window);
    credit.granted(link.queue, window, now);
  }

  private boolean keepsConsumer(String queue) {
    return limits.of(queue).steadyConsumer();
  }

  /**
   * Closes the consumers, unless one has to stay. They get no new credit while nothing is taken.
   */
  void suspend() throws BrokerException {
    if (queues.stream().noneMatch(this::keepsConsumer)) {
      close();
    }
  }

  private Link link(String queue) {
    return Objects.requireNonNull(links.get(queue));
  }

  /** Takes note that a message is settled, whichever way. */
  void settled(Delivery delivery) {
    link(delivery.queue()).unsettled--;
  }

  /**
   * The link of a closed consumer stays until its messages are settled, and the broker ends the
   * next link to the same subscription along with it.
   */
  private boolean awaitsDetach(long now) {
    return attachment.toTopics() && now - openFrom < LONGEST_DETACH.toNanos();
  }

  Attachment attachment() {
    return attachment;
  }

  /** Whether each message has to be asked for. */
  boolean areWithoutPrefetch() {
    return asking;
  }

  /**
   * Creates a consumer on each queue and closes it, without receiving anything.
   *
   * @param resolved how all consumers attach from now on
   */
  void probe(Attachment resolved) throws BrokerException {
    attachment = resolved;
    // The answers of the lookup went through the same count, and are no requeued messages.
    prefetch.takeBuffered();
    asking = true;
    open = true;
    consume(List.copyOf(links.values()));
    close();
    asking = false;
  }

  private void consume(List<Link> some) throws BrokerException {
    if (some.isEmpty()) {
      return;
    }
    List<MessageConsumer> opened =
        SideBySide.ask(
            some,
            "artemis-consume",
            link -> attachment.consume(sessions.apply(link.queue), link.queue, failures));
    for (int i = 0; i < opened.size(); i++) {
      some.get(i).consumer = opened.get(i);
      byConsumer.put(opened.get(i), some.get(i));
    }
  }

  /** Closes the consumers, which requeues what the client has buffered. */
  void close() throws BrokerException {
    queues.forEach(queue -> prefetch.withdraw(attachment.nameOf(queue)));
    if (!byConsumer.isEmpty()) {
      SideBySide.ask(
          List.copyOf(byConsumer.keySet()),
          "artemis-close",
          consumer -> {
            close(consumer);
            return consumer;
          });
    }
    credit.budget().requeued(prefetch.takeBuffered());
    boolean buffered = open && (!asking || attachment.toTopics());
    open = false;
    links.values().forEach(link -> link.consumer = null);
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
    if (!open) {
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
    for (Link link : skipped) {
      if (link.consumer != null) {
        signals.setAvailable(link.consumer);
      }
    }
    skipped.clear();
    // The client acknowledges to itself each message that is taken, which is what grants credit.
    WriteBatch batch = WriteBatch.open();
    try {
      while (taken.size() < max && bytes < maxBytes && ticker.getAsLong() - until < 0) {
        MessageConsumer next = signals.nextAvailable();
        if (next == null) {
          break;
        }
        Link link = byConsumer.get(next);
        if (link != null && credit.isPaused(link.queue)) {
          skipped.add(link);
        } else if (link != null) {
          bytes += take(next, link, Math.min(TURN, max - taken.size()), maxBytes - bytes, taken);
        }
      }
    } finally {
      batch.close();
    }
    return taken;
  }

  /** Returns the bytes of what it took. */
  private long take(
      MessageConsumer consumer, Link link, int max, long maxBytes, List<Delivery> taken)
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
      signals.setAvailable(consumer);
    }
    return bytes;
  }

  private int add(Link link, Message message, List<Delivery> taken) {
    Delivery delivery = reader.read(link.queue, message);
    taken.add(delivery);
    link.unsettled++;
    int bytes = delivery.body().length;
    credit.received(link.queue, Math.max(1, bytes), delivery.isRedelivered(), ticker.getAsLong());
    return bytes;
  }

  /** Waits for the first message of a queue whose consumer has no prefetch. */
  List<Delivery> pull(Duration wait) throws BrokerException, InterruptedException {
    long until = ticker.getAsLong() + wait.toNanos();
    long millis = Math.max(1, PULL_MILLIS / links.size());
    List<Delivery> taken = new ArrayList<>();
    while (taken.isEmpty()
        && ticker.getAsLong() - until < 0
        && !signals.signal.await(Duration.ZERO)) {
      if (leftInTurn == 0) {
        turn = (turn + 1) % links.size();
        leftInTurn = TURN;
      }
      Link link = link(queues.get(turn));
      boolean paused = credit.isPaused(link.queue);
      if (paused && signals.signal.await(Duration.ofMillis(millis))) {
        break;
      }
      try {
        Message message = link.consumer == null || paused ? null : link.consumer.receive(millis);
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

  private final class Link {
    /** As the settings name it. */
    final String queue;

    @Nullable MessageConsumer consumer;

    /** Ticker value before which it gets no consumer, since the broker is requeuing. */
    long openFrom = ticker.getAsLong();

    int unsettled;

    Link(String queue) {
      this.queue = queue;
    }
  }
}
