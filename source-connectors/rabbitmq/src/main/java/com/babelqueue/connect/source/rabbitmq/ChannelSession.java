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
import java.util.List;
import java.util.concurrent.TimeoutException;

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

  private boolean drained;

  private ChannelSession(
      RabbitMqSourceConfig config,
      RabbitMqFailures failures,
      Prefetch prefetch,
      long epoch,
      Connection connection)
      throws BrokerException {
    this.queues = config.queues();
    this.exactlyOnce = config.isExactlyOnce();
    this.buffer = new DeliveryBuffer(queues.size());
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
    consumers = new ChannelConsumers(channel, queues, epoch, buffer, prefetch, failures);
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
      long epoch,
      Connection connection)
      throws BrokerException {
    try {
      return new ChannelSession(config, failures, prefetch, epoch, connection);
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
    if (consumers.credit() > 0 && isTooSmall()) {
      cancel();
    }
    buffer.room(maxBytes);
    if (buffer.bytes() < maxBytes) {
      if (consumers.credit() == 0) {
        consume();
      } else {
        consumers.beginMissing(tags.size());
      }
    }
    buffer.await(wait);
    List<Delivery> taken = take(maxMessages, maxBytes);
    if (buffer.hasRefused()) {
      cancel();
    } else {
      consumers.favourBusy(tags.size());
    }
    return taken;
  }

  /**
   * Larger messages came than expected. The next consumers get fewer, and come when a quorum queue
   * has put these back; sooner they would get what is behind them.
   */
  private void giveBackRefused() throws BrokerException, InterruptedException {
    List<Refused> all = buffer.takeRefused();
    if (all.isEmpty()) {
      return;
    }
    try {
      for (Refused refused : all) {
        prefetch.seen(refused.size());
        channel.basicNack(refused.tag(), false, true);
      }
    } catch (IOException | ShutdownSignalException e) {
      throw failures.inUse("cannot give back", e);
    }
    buffer.awaitLull(Long.MAX_VALUE, LULL, LULL);
  }

  /**
   * Takes away the broker's leave to push. What it pushed stays in the buffer, or goes back where
   * there is no room for it. Idempotent.
   *
   * <p>A quorum queue puts what is on its way to a cancelled consumer behind others, without a
   * delivery limit behind all. So this waits until everything is here: nothing is settled
   * meanwhile, and the broker comes to the end of its leave.
   */
  void cancel() throws BrokerException, InterruptedException {
    buffer.check();
    if (consumers.credit() > 0) {
      buffer.awaitLull(lastTag(), LULL, LONGEST_LULL);
    }
    consumers.end();
    buffer.check();
    giveBackRefused();
  }

  /** The last tag that can come while nothing is settled; known where there is one consumer. */
  private long lastTag() {
    if (queues.size() > 1) {
      return Long.MAX_VALUE;
    }
    int here = tags.size() - tags.countUpTo(boundary) + buffer.newerThan(boundary);
    return buffer.newestTag() + consumers.credit() - here;
  }

  /**
   * Says that only settlements and the end follow. Consumers are left alone, since a quorum queue
   * without a delivery limit puts what is on its way to a cancelled consumer behind everything
   * else.
   */
  void drain() {
    drained = true;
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
    return own.stream().map(ChannelSession::tag).sorted().toList();
  }

  /** A delivery's tag. */
  static long tag(Delivery delivery) {
    return (Long) delivery.handle();
  }
}
