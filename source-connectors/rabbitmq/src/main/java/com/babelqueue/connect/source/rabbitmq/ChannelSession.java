package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.SideBySide;
import com.babelqueue.connect.broker.rabbitmq.QueueDeclaration;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqFailures;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.rabbitmq.DeliveryBuffer.Refused;
import com.babelqueue.connect.source.rabbitmq.DeliveryBuffer.Sized;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/**
 * One channel from its opening to its end, which is also the life of its delivery tags: an epoch.
 *
 * <p>All calls come from the engine's thread, which therefore is the only one that uses the
 * channel; {@link #wakeup} may come from any.
 */
final class ChannelSession {
  /** Bounds the farewell, in ms. */
  private static final int CLOSE_TIMEOUT_MS = 2_000;

  /** How long nothing comes when nothing is on its way. */
  private static final Duration LULL = Duration.ofMillis(200);

  private static final Duration LONGEST_LULL = Duration.ofSeconds(1);

  /** After so long a broker has sent all that it had when it got credit. */
  private static final Duration CREDIT_SPENT = Duration.ofSeconds(2);

  /** How long a receive waits while queues wait for their turn. */
  private static final Duration TURN = Duration.ofMillis(50);

  private final List<String> queues;
  private final boolean exactlyOnce;
  private final RabbitMqFailures failures;
  private final Prefetch prefetch;
  private final long epoch;
  private final Connection connection;
  private final Channel channel;
  private final DeliveryBuffer buffer;
  private final DeliveryTags tags = new DeliveryTags();
  private final ChannelConsumers consumers;

  /** The last tag that came before the consumers began. */
  private long boundary;

  /** When the broker last got credit, by {@link System#nanoTime}. */
  private long creditAt;

  private boolean suspended;
  private boolean drained;

  private ChannelSession(
      RabbitMqSourceConfig config,
      RabbitMqFailures failures,
      Prefetch prefetch,
      InspectedQueues inspected,
      long epoch,
      Connection connection)
      throws BrokerException {
    this.queues = config.queues();
    this.exactlyOnce = config.isExactlyOnce();
    this.buffer = new DeliveryBuffer(prefetch.bytes());
    this.failures = failures;
    this.prefetch = prefetch;
    this.epoch = epoch;
    this.connection = connection;
    try {
      channel = connection.createChannel();
    } catch (IOException | ShutdownSignalException e) {
      throw failures.inUse("cannot open a channel", e);
    }
    if (channel == null) {
      throw failures.inUse("the broker allows no further channel", null);
    }
    consumers = new ChannelConsumers(channel, queues, epoch, buffer, prefetch, inspected, failures);
    channel.addShutdownListener(
        signal ->
            buffer.fail(
                failures.consuming(
                    queues,
                    RabbitMqSourceConfig.QUEUES.key(),
                    QueueDeclaration.DECLARE.key(),
                    signal)));
  }

  /**
   * Opens a channel on a connection. Closes the connection when that fails.
   *
   * @param epoch the number of this session
   * @throws BrokerException as the failure table says
   */
  static ChannelSession open(
      RabbitMqSourceConfig config,
      RabbitMqFailures failures,
      Prefetch prefetch,
      InspectedQueues inspected,
      long epoch,
      Connection connection)
      throws BrokerException {
    try {
      return new ChannelSession(config, failures, prefetch, inspected, epoch, connection);
    } catch (BrokerException | RuntimeException e) {
      connection.abort(CLOSE_TIMEOUT_MS);
      throw e;
    }
  }

  /** Looks whether the queues are there, or declares them. */
  void lookForQueues(RabbitMqSourceConfig config) throws BrokerException {
    SideBySide.ask(queues, "rabbitmq-open", queue -> lookFor(queue, config));
  }

  /** On a channel of its own where it may have one, since a channel waits for each answer. */
  private String lookFor(String queue, RabbitMqSourceConfig config) throws BrokerException {
    try {
      Channel own = queues.size() == 1 ? null : connection.createChannel();
      config
          .declaration()
          .apply(own == null ? channel : own, queue, RabbitMqSourceConfig.QUEUES.key(), failures);
      if (own != null) {
        own.abort();
      }
      return queue;
    } catch (IOException | ShutdownSignalException e) {
      throw failures.inUse("cannot open a channel", e);
    }
  }

  Connection connection() {
    return connection;
  }

  void wakeup() {
    buffer.wakeup();
  }

  /** See {@link com.babelqueue.connect.source.Receiver#receive}. */
  List<Delivery> receive(int maxMessages, long maxBytes, Duration wait)
      throws BrokerException, InterruptedException {
    buffer.check();
    suspended = false;
    if (buffer.hasRefused()) {
      // Any change of consumers could requeue messages ahead of those that were refused.
      return take(maxMessages, maxBytes);
    }
    if (consumers.credit() > 0 && isTooSmall()) {
      cancel();
    }
    if (buffer.bytes() < maxBytes) {
      if (consumers.credit() == 0) {
        consume();
      }
      consumers.beginMissing(tags.size());
    }
    buffer.await(consumers.areMissing() && wait.compareTo(TURN) > 0 ? TURN : wait);
    List<Delivery> taken = take(maxMessages, maxBytes);
    for (Delivery delivery : taken) {
      if (prefetch.takesTurns(delivery.size())) {
        consumers.endTurn(delivery);
      }
    }
    if (!buffer.hasRefused()) {
      consumers.favourBusy(tags.size());
    }
    return taken;
  }

  /**
   * Whether larger messages came than the prefetch was made for, and all before them are taken.
   * They are requeued by closing the channel: only that keeps their order with those that are still
   * on their way, and costs each exactly one delivery.
   */
  boolean hasOverflowed() {
    return buffer.hasRefused() && buffer.size() == 0;
  }

  /**
   * Stops the broker from delivering, as soon as that is safe. What it pushed stays. Idempotent.
   */
  void suspend() throws BrokerException, InterruptedException {
    suspended = true;
    if (consumers.credit() > 0 && !buffer.hasRefused()) {
      buffer.awaitLull(consumers.lastTag(), LULL, LONGEST_LULL);
    }
    cancelIfSuspended();
  }

  /**
   * A quorum queue requeues what is on its way to a cancelled consumer, out of order and at the
   * cost of a delivery. So consumers are cancelled only when nothing can be on its way.
   */
  void cancelIfSuspended() throws BrokerException, InterruptedException {
    buffer.check();
    if (suspended
        && consumers.credit() > 0
        && !buffer.hasRefused()
        && (consumers.lastTag() <= buffer.newestTag()
            || System.nanoTime() - creditAt >= CREDIT_SPENT.toNanos()
            || hasSentAll())) {
      cancel();
    }
  }

  /** The response comes behind the deliveries. Of many queues each would take a round trip. */
  private boolean hasSentAll() throws BrokerException {
    try {
      return queues.size() == 1 && channel.messageCount(queues.get(0)) == 0;
    } catch (IOException | ShutdownSignalException e) {
      throw failures.inUse("cannot count the messages of queue " + queues.get(0), e);
    }
  }

  private void cancel() throws BrokerException, InterruptedException {
    consumers.end();
    buffer.check();
  }

  /**
   * Waits until queues have no consumer, which is when they have requeued what a closed channel
   * left. A consumer that came sooner would get the messages behind those. Where others consume too
   * there is no order to keep, and the time runs out.
   */
  void awaitRequeued(Collection<String> overflowed, Duration limit)
      throws BrokerException, InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    for (String queue : overflowed) {
      try {
        while (System.nanoTime() - end < 0
            && queues.contains(queue)
            && channel.consumerCount(queue) > 0) {
          buffer.await(TURN);
        }
      } catch (IOException | ShutdownSignalException e) {
        throw failures.queue(queue, RabbitMqSourceConfig.QUEUES.key(), e);
      }
    }
  }

  /** The queues of which messages were refused. */
  Set<String> overflowedQueues() {
    return buffer.refused().stream().map(Refused::queue).collect(Collectors.toSet());
  }

  /**
   * How many messages that the engine never saw are requeued when the session ends by our choice.
   */
  int unseen() {
    return drained ? buffer.size() + buffer.refused().size() : 0;
  }

  /**
   * Says that only settlements and the end follow. Consumers are left alone, since a quorum queue
   * without a delivery limit puts what is on its way to a cancelled consumer behind everything
   * else.
   */
  void drain(Duration wait) throws BrokerException, InterruptedException {
    drained = true;
    if (buffer.hasRefused()) {
      // The next prefetch goes by the largest of the messages that are requeued.
      buffer.awaitLull(Long.MAX_VALUE, LULL, wait);
    }
  }

  /** Acknowledges exactly these. With exactly once it also sees that the broker has heard it. */
  void accept(List<Delivery> deliveries) throws BrokerException {
    buffer.check();
    DeliveryTags.Frames frames = tags.settle(tagsOf(deliveries));
    try {
      if (frames.first() > 0) {
        channel.basicAck(frames.first(), frames.multiple());
      }
      for (long tag : frames.singles()) {
        channel.basicAck(tag, false);
      }
      if (exactlyOnce) {
        // Acknowledgements are not answered, but all is done in its order. Consumers set it anew.
        channel.basicQos(0);
      }
    } catch (IOException | ShutdownSignalException e) {
      throw failures.inUse("cannot acknowledge", e);
    }
  }

  /** Rejects exactly these, without requeue: to the dead-letter exchange if the queue has one. */
  void reject(List<Delivery> deliveries) throws BrokerException {
    buffer.check();
    try {
      for (long tag : tagsOf(deliveries)) {
        if (tags.remove(tag)) {
          channel.basicReject(tag, false);
        }
      }
    } catch (IOException | ShutdownSignalException e) {
      throw failures.inUse("cannot reject", e);
    }
  }

  /**
   * Gives these back. Before {@link #drain} exactly these, oldest first whatever the order of the
   * list. After it, when everything unsettled goes back, by closing the channel: a quorum queue
   * without a delivery limit puts what is given back by name behind everything else, but what a
   * closed channel leaves, returned or not, into its old place, as a classic queue always does.
   */
  void release(List<Delivery> deliveries) throws BrokerException {
    buffer.check();
    try {
      if (drained) {
        channel.close();
        return;
      }
      DeliveryTags.Frames frames = tags.settle(tagsOf(deliveries));
      if (frames.first() > 0) {
        channel.basicNack(frames.first(), frames.multiple(), true);
      }
      for (long tag : frames.singles()) {
        channel.basicNack(tag, false, true);
      }
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      throw failures.inUse("cannot give back", e);
    }
  }

  /** Ends the session; what is unsettled goes back to its queues. Never throws. */
  void close() {
    connection.abort(CLOSE_TIMEOUT_MS);
    buffer.close();
  }

  /**
   * Whether consumers should begin again with more. Only those that have used up what they may have
   * are ended, since nothing is on its way to them then. Counting takes time, so it comes last.
   */
  private boolean isTooSmall() {
    int credit = consumers.credit();
    if (!consumers.beginAgainTogether() || !prefetch.outgrows(credit, 0)) {
      return false;
    }
    int earlier = tags.countUpTo(boundary);
    return prefetch.outgrows(credit, earlier) && tags.size() + buffer.size() - earlier >= credit;
  }

  /** Begins a consumer on each queue for what may be pushed beside what is unsettled already. */
  private void consume() throws BrokerException {
    creditAt = System.nanoTime();
    boundary = buffer.newestTag();
    consumers.begin(prefetch.slots() - tags.size() - buffer.size());
  }

  private List<Delivery> take(int maxMessages, long maxBytes) {
    List<Sized> taken = buffer.take(maxMessages, maxBytes);
    List<Delivery> deliveries = new ArrayList<>(taken.size());
    for (Sized sized : taken) {
      prefetch.seen(sized.size());
      tags.add(tag(sized.delivery()));
      consumers.taken(sized.delivery());
      deliveries.add(sized.delivery());
    }
    return deliveries;
  }

  /** The tags of what is about to be settled. */
  private List<Long> tagsOf(List<Delivery> deliveries) {
    List<Delivery> own = deliveries.stream().filter(delivery -> delivery.epoch() == epoch).toList();
    own.forEach(consumers::settled);
    creditAt = System.nanoTime();
    return own.stream().map(ChannelSession::tag).sorted().toList();
  }

  /** A delivery's tag. */
  static long tag(Delivery delivery) {
    return (Long) delivery.handle();
  }
}
