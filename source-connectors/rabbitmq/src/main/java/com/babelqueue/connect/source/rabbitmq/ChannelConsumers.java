package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqFailures;
import com.babelqueue.connect.source.Delivery;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.Envelope;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The consumers of a channel, one for each queue, and how many messages each may have unsettled,
 * which AMQP fixes when a consumer begins.
 *
 * <p>A few queues share evenly. Of many, a busy one would have next to nothing on its way across a
 * network. So most is set aside, and a consumer that has used up its share again and again begins
 * anew with more; where nothing is left, one that has become idle gives its own back. Nothing is on
 * its way to either of them then, so their queues keep their order.
 *
 * <p>Of a thousand queues each answer would be a round trip. So the client registers a first
 * consumer only, whose end says that all before it have ended; the others share {@link
 * #unregistered}.
 *
 * <p>Owned by the engine's thread.
 */
final class ChannelConsumers {
  /** Between the broker's word that a consumer ended and the last callback to it. */
  private static final Duration CANCEL_WAIT = Duration.ofSeconds(5);

  /** From so many queues on, even shares are not enough for a busy one. */
  private static final int MANY = 10;

  /** The part of the slots that many queues begin with. */
  private static final int BASE = 4;

  private final Channel channel;
  private final List<String> queues;
  private final long epoch;
  private final DeliveryBuffer buffer;
  private final Prefetch prefetch;
  private final InspectedQueues inspected;
  private final RabbitMqFailures failures;
  private final Map<String, ConsumerShare> shares = new HashMap<>();

  /** The sum of {@link #shares}. */
  private int credit;

  /** What {@link #shares} have unsettled with the engine, all together. */
  private int unsettled;

  /** By tag, ended ones too, since something may still come. The client's threads read it. */
  private final Map<String, QueueConsumer> unregistered = new ConcurrentHashMap<>();

  private long tags;

  /** The queue whose turn it is to get a consumer, by its index. */
  private int next;

  /** The last that has used up its share; null when none has lately. */
  private @Nullable ConsumerShare busy;

  ChannelConsumers(
      Channel channel,
      List<String> queues,
      long epoch,
      DeliveryBuffer buffer,
      Prefetch prefetch,
      InspectedQueues inspected,
      RabbitMqFailures failures) {
    this.channel = channel;
    this.queues = queues;
    this.epoch = epoch;
    this.buffer = buffer;
    this.prefetch = prefetch;
    this.inspected = inspected;
    this.failures = failures;
    channel.setDefaultConsumer(new Unregistered());
  }

  /** What they may have unsettled together; zero while there are none. */
  int credit() {
    return credit;
  }

  /** Whether some queues have no consumer, or a few queues share all there is. */
  boolean beginAgainTogether() {
    return queues.size() < MANY || credit < queues.size();
  }

  /**
   * Begins a consumer on each queue.
   *
   * @param total what they may have unsettled together
   */
  void begin(int total) throws BrokerException {
    unregistered.clear();
    if (prefetch.atOnce() < queues.size()) {
      // See beginMissing.
      return;
    }
    int shared =
        queues.size() < MANY ? total : Math.max(Math.min(total, queues.size()), total / BASE);
    int last = 0;
    for (int i = 0; i < queues.size(); i++) {
      int size = prefetch.share(shared, i);
      if (size > 0) {
        begin(queues.get(i), size, size != last, shares.isEmpty());
        last = size;
      }
    }
  }

  /**
   * Begins a consumer on each queue that has none, since there was not enough for all when the
   * others began: those may be idle, and would keep theirs for good.
   *
   * @param allUnsettled what the engine has, that of earlier consumers included
   */
  void beginMissing(int allUnsettled) throws BrokerException {
    int atOnce = prefetch.atOnce();
    int left = Math.min(atOnce, left(allUnsettled) - buffer.size());
    // The response to a registered consumer comes behind what those before it were sent.
    boolean paced = atOnce < queues.size();
    boolean tells = true;
    while (left > 0 && areMissing() && buffer.size() < atOnce) {
      String queue = queues.get(next);
      next = (next + 1) % queues.size();
      if (!shares.containsKey(queue)) {
        begin(queue, 1, tells, paced || shares.isEmpty());
        tells = false;
        left--;
      }
    }
  }

  /** Whether some queue has no consumer. */
  boolean areMissing() {
    return shares.size() < queues.size();
  }

  /**
   * Cancels the consumer of a message's queue if its credit is used up, so that others get a turn.
   */
  void endTurn(Delivery delivery) throws BrokerException, InterruptedException {
    ConsumerShare share = shares.get(delivery.queue());
    if (share != null && share.isUsedUp()) {
      end(List.of(share));
    }
  }

  /** The last tag that can come while nothing is settled. */
  long lastTag() {
    long newest = buffer.newestTag();
    return newest
        + credit
        - unsettled
        - buffer.count(one -> ChannelSession.tag(one) <= newest && shareOf(one) != null);
  }

  /** Null for a message of a consumer that has ended. */
  private @Nullable ConsumerShare shareOf(Delivery delivery) {
    ConsumerShare share = shares.get(delivery.queue());
    return share != null && ChannelSession.tag(delivery) > share.before ? share : null;
  }

  /** What could be pushed beside all that is, or may be, unsettled. */
  private int left(int allUnsettled) {
    return prefetch.slots() - credit - (allUnsettled - unsettled);
  }

  /**
   * Begins one consumer.
   *
   * @param tells whether the broker has to be told the size; it keeps the last one
   * @param registered whether the client is to know it; one has to be known at least
   */
  private void begin(String queue, int size, boolean tells, boolean registered)
      throws BrokerException {
    QueueConsumer consumer =
        new QueueConsumer(channel, queue, epoch, buffer, null, inspected.deliveryLimit(queue));
    ConsumerShare share = new ConsumerShare(consumer, size, buffer.newestTag());
    try {
      if (tells) {
        channel.basicQos(size);
      }
      if (registered) {
        consumer.begin();
      } else {
        String tag = "babelqueue-" + ++tags;
        unregistered.put(tag, consumer);
        consumer.begin(tag);
      }
    } catch (IOException | ShutdownSignalException e) {
      throw failures.queue(queue, RabbitMqSourceConfig.QUEUES.key(), e);
    }
    shares.put(queue, share);
    credit += size;
  }

  /** Ends all; what was pushed before is in the buffer then. */
  void end() throws BrokerException, InterruptedException {
    List<ConsumerShare> all = new ArrayList<>(shares.values());
    all.sort(Comparator.comparing(share -> share.consumer.isRegistered()));
    end(all);
  }

  private void end(List<ConsumerShare> some) throws BrokerException, InterruptedException {
    for (ConsumerShare share : some) {
      try {
        share.consumer.end();
      } catch (IOException | ShutdownSignalException e) {
        throw failures.inUse("cannot stop consuming queue " + share.consumer.queue(), e);
      }
    }
    for (ConsumerShare share : some) {
      if (!share.consumer.awaitEnd(CANCEL_WAIT)) {
        throw failures.inUse("consuming queue " + share.consumer.queue() + " did not stop", null);
      }
      shares.remove(share.consumer.queue());
      credit -= share.size;
      unsettled -= share.unsettled;
    }
    busy = null;
  }

  /** Takes note that the engine has a message now. */
  void taken(Delivery delivery) {
    ConsumerShare share = shareOf(delivery);
    if (share != null) {
      unsettled++;
      if (share.taken(ChannelSession.tag(delivery))) {
        busy = share;
      }
    }
  }

  /** Takes note that a message is settled, whichever way. */
  void settled(Delivery delivery) {
    ConsumerShare share = shareOf(delivery);
    if (share != null) {
      unsettled--;
      share.unsettled--;
    }
  }

  /**
   * Gives the busiest of several queues more, if there is some left and each has its own.
   *
   * @param allUnsettled what the engine has, that of earlier consumers included
   */
  void favourBusy(int allUnsettled) throws BrokerException, InterruptedException {
    ConsumerShare favoured = busy;
    busy = null;
    if (favoured == null
        || queues.size() == 1
        || shares.size() < queues.size()
        || !favoured.isUsedUp()
        || prefetch.atOnce() < queues.size()) {
      return;
    }
    // What it has unsettled does not count for its next consumer.
    int left = left(allUnsettled) - favoured.unsettled;
    if (queues.size() >= MANY && prefetch.slots() > queues.size()) {
      // The one message that each of them has to be allowed keeps no slot (SOURCE-3).
      left += queues.size();
    }
    // Others may become busy too.
    int more = Math.min(ConsumerShare.GROWTH * favoured.size, left * 3 / 4);
    if (more >= favoured.size) {
      beginAgain(favoured, favoured.size + more);
      return;
    }
    int least = Math.max(1, prefetch.slots() / BASE / queues.size());
    long newest = buffer.newestTag();
    for (ConsumerShare share : shares.values()) {
      if (share.size > 2 * least && share.isIdle(newest, prefetch.slots())) {
        beginAgain(share, least);
        return;
      }
    }
  }

  private void beginAgain(ConsumerShare share, int size)
      throws BrokerException, InterruptedException {
    end(List.of(share));
    begin(share.consumer.queue(), size, true, true);
  }

  /** Hands on what comes for consumers that the client does not know. Client's threads. */
  private final class Unregistered extends DefaultConsumer {
    Unregistered() {
      super(channel);
    }

    @Override
    public void handleDelivery(
        String tag, Envelope envelope, AMQP.BasicProperties properties, byte[] body) {
      Objects.requireNonNull(unregistered.get(tag)).handleDelivery(tag, envelope, properties, body);
    }

    @Override
    public void handleCancel(String tag) {
      Objects.requireNonNull(unregistered.get(tag)).handleCancel(tag);
    }
  }
}
