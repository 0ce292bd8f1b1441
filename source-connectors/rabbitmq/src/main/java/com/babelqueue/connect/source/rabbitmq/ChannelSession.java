package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.SideBySide;
import com.babelqueue.connect.broker.rabbitmq.QueueCounts;
import com.babelqueue.connect.broker.rabbitmq.QueueDeclaration;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqFailures;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.PushReceiver;
import com.babelqueue.connect.source.flow.CreditAllocator;
import com.babelqueue.connect.source.flow.PrefetchBuffer;
import com.babelqueue.connect.source.flow.WakeupSignal;
import com.babelqueue.connect.source.rabbitmq.DeliveryTags.Frame;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The channels of one connection from their opening to their end, which is also the life of their
 * delivery tags: an epoch. The end of any channel ends it.
 *
 * <p>All calls come from the engine's thread, which waits for any other that uses a channel; {@link
 * #signal} is for any.
 */
final class ChannelSession implements PushReceiver.Session {
  /** Bounds the farewell, in ms. */
  private static final int CLOSE_TIMEOUT_MS = 2_000;

  /** How long nothing comes when nothing is on its way. */
  private static final Duration LULL = Duration.ofMillis(200);

  private static final Duration LONGEST_LULL = Duration.ofSeconds(1);

  /** Between two checks whether a queue has requeued. */
  private static final Duration REQUEUE_CHECK = Duration.ofMillis(50);

  private static final EscapingLogger LOG = EscapingLogger.of(ChannelSession.class);

  private final List<String> queues;
  private final boolean exactlyOnce;
  private final RabbitMqFailures failures;
  private final CreditAllocator<String> credit;
  private final BrokerLimits limits;
  private final long epoch;
  private final Connection connection;
  private final QueueChannels channels;
  private final PrefetchBuffer<Delivery> buffer;
  private final ChannelConsumers consumers;
  private final WaitingRedeliveries redeliveries = new WaitingRedeliveries();

  private boolean suspended;
  private boolean drained;

  /** Whether its consumers must last until the next session has its own; see {@link #handOver}. */
  private boolean overlaps;

  private ChannelSession(
      RabbitMqSourceConfig config,
      RabbitMqFailures failures,
      CreditAllocator<String> credit,
      InspectedQueues inspected,
      BrokerLimits limits,
      long epoch,
      Connection connection)
      throws BrokerException {
    this.queues = config.queues();
    this.exactlyOnce = config.isExactlyOnce();
    this.buffer = new PrefetchBuffer<>(credit.budget());
    this.failures = failures;
    this.credit = credit;
    this.limits = limits;
    this.epoch = epoch;
    this.connection = connection;
    channels = new QueueChannels(connection, queues, limits, failures, this::closed);
    credit.restart(queues);
    consumers = new ChannelConsumers(channels, epoch, buffer, credit, inspected, failures);
  }

  /** On the client's threads. */
  private void closed(ShutdownSignalException signal) {
    buffer
        .signal()
        .fail(
            failures.consuming(
                queues, RabbitMqSourceConfig.QUEUES.key(), QueueDeclaration.DECLARE.key(), signal));
  }

  /**
   * Opens the channels on a connection. Closes the connection when that fails.
   *
   * @param epoch the number of this session
   * @throws BrokerException as the failure table says
   */
  static ChannelSession open(
      RabbitMqSourceConfig config,
      RabbitMqFailures failures,
      CreditAllocator<String> credit,
      InspectedQueues inspected,
      BrokerLimits limits,
      long epoch,
      Connection connection)
      throws BrokerException {
    try {
      return new ChannelSession(config, failures, credit, inspected, limits, epoch, connection);
    } catch (BrokerException | RuntimeException e) {
      connection.abort(CLOSE_TIMEOUT_MS);
      limits.learn(connection);
      throw e;
    }
  }

  /** Looks whether the queues are there, or declares them. */
  void lookForQueues(RabbitMqSourceConfig config) throws BrokerException {
    SideBySide.ask(
        queues,
        QueueChannels.leftForInspection(connection),
        "rabbitmq-open",
        queue -> lookFor(queue, config));
  }

  /** On a channel of its own where it may have one, since a channel waits for each answer. */
  private String lookFor(String queue, RabbitMqSourceConfig config) throws BrokerException {
    try {
      Channel own = queues.size() == 1 ? null : connection.createChannel();
      config
          .declarationOf(queue)
          .apply(
              own == null ? channels.of(queue) : own,
              queue,
              RabbitMqSourceConfig.QUEUES.key(),
              failures);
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

  @Override
  public WakeupSignal signal() {
    return buffer.signal();
  }

  /** See {@link com.babelqueue.connect.source.Receiver#receive}. */
  List<Delivery> receive(int maxMessages, long maxBytes, Duration wait)
      throws BrokerException, InterruptedException {
    buffer.signal().check();
    suspended = false;
    consumers.adjust(buffer.bytes() < maxBytes);
    boolean brief = credit.hasWaiting() || buffer.hasRefused();
    buffer.await(brief && wait.compareTo(CreditAllocator.TURN) > 0 ? CreditAllocator.TURN : wait);
    // What was pushed before a failure is void: its tags died with their channel.
    buffer.signal().check();
    List<Delivery> taken = buffer.take(maxMessages, maxBytes);
    if (!taken.isEmpty()) {
      for (Delivery delivery : taken) {
        channels.tagsOn(channels.of(delivery.queue())).add(QueueConsumer.tagOf(delivery));
        redeliveries.note(delivery);
      }
      consumers.taken(taken);
      consumers.adjust(false);
    }
    return taken;
  }

  /** See {@link com.babelqueue.connect.source.Receiver#hasCredit}. */
  boolean hasCredit(String queue) {
    return consumers.hasCredit(queue) && !buffer.hasRefused();
  }

  /**
   * Not before all that was kept is taken. The rest is requeued by closing the channels: only that
   * keeps its order with what is still in transit, and costs each message exactly one delivery.
   */
  @Override
  public boolean mayRequeueOverflow() {
    // Each acknowledgement may still bring a message that an earlier overflow has requeued.
    return buffer.size() == 0
        && (!credit.budget().isRecovering()
            || consumers.gaveNoCreditFor(ChannelConsumers.CREDIT_SPENT));
  }

  /**
   * Stops the broker from delivering, as soon as that is safe. What it pushed stays. Idempotent.
   */
  void suspend() throws BrokerException, InterruptedException {
    suspended = true;
    if (consumers.areRunning() && !buffer.hasRefused()) {
      buffer.awaitQuiet(consumers.lastArrival(), LULL, LONGEST_LULL);
    }
    cancelIfSuspended();
  }

  /**
   * A quorum queue requeues what is on its way to a cancelled consumer, out of order and at the
   * cost of a delivery. So consumers are cancelled only when nothing can be on its way.
   */
  void cancelIfSuspended() throws BrokerException, InterruptedException {
    buffer.signal().check();
    if (suspended
        && consumers.areRunning()
        && !buffer.hasRefused()
        && (consumers.lastArrival() <= buffer.arrivals()
            || consumers.gaveNoCreditFor(ChannelConsumers.CREDIT_SPENT)
            || hasSentAll())) {
      cancel();
    }
  }

  /** The response comes behind the deliveries. Of many queues each would take a round trip. */
  private boolean hasSentAll() throws BrokerException {
    if (queues.size() != 1) {
      return false;
    }
    try {
      return counts(queues.get(0))
          .map(counts -> counts.messages() == 0 && counts.consumers() > 0)
          .orElse(false);
    } catch (IOException | ShutdownSignalException e) {
      throw failures.receiving("cannot count the messages of queue " + queues.get(0), e);
    }
  }

  private Optional<QueueCounts> counts(String queue) throws IOException {
    return QueueCounts.of(channels.of(queue), queue, System::nanoTime);
  }

  private void cancel() throws BrokerException, InterruptedException {
    consumers.suspend();
    buffer.signal().check();
  }

  /**
   * Waits until queues have no consumer, which is when they have requeued what a closed channel
   * left. A consumer that came sooner would get the messages behind those. Where others consume too
   * there is no order to keep, and the time runs out. {@link #handOver} has waited for a queue that
   * always has a consumer.
   */
  void awaitRequeued(Collection<String> overflowed, Duration limit)
      throws BrokerException, InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    for (String queue : overflowed) {
      try {
        while (System.nanoTime() - end < 0
            && queues.contains(queue)
            && !consumers.mustOverlap(queue)
            && counts(queue).map(counts -> counts.consumers() > 0).orElse(true)) {
          buffer.await(REQUEUE_CHECK);
        }
      } catch (IOException | ShutdownSignalException e) {
        throw failures.queue(queue, RabbitMqSourceConfig.QUEUES.key(), e);
      }
    }
  }

  /** The queues of which messages were refused. */
  Set<String> overflowedQueues() {
    return buffer.refusedQueues();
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
      buffer.awaitQuiet(Long.MAX_VALUE, LULL, wait);
      return;
    }
    buffer.forEach(redeliveries::note);
    try {
      redeliveries.takeAll(channels, Math.max(1, credit.safeCapacity()), wait);
    } catch (IOException | ShutdownSignalException e) {
      throw failures.receiving("cannot requeue messages in their order", e);
    }
  }

  /** Acknowledges exactly these. With exactly once it also sees that the broker has heard it. */
  void accept(List<Delivery> deliveries) throws BrokerException {
    buffer.signal().checkConnection();
    try {
      Map<Channel, List<Long>> accepted = tagsOf(deliveries);
      for (Map.Entry<Channel, List<Long>> on : accepted.entrySet()) {
        for (Frame frame : channels.tagsOn(on.getKey()).settle(on.getValue())) {
          on.getKey().basicAck(frame.tag(), frame.multiple());
        }
      }
      if (exactlyOnce) {
        // Acknowledgements have no response.
        consumers.awaitBroker(accepted.keySet());
      }
    } catch (IOException | ShutdownSignalException e) {
      throw failures.receiving("cannot acknowledge", e);
    }
  }

  /** Rejects exactly these, without requeue: to the dead-letter exchange if the queue has one. */
  void reject(List<Delivery> deliveries) throws BrokerException {
    buffer.signal().check();
    try {
      for (Map.Entry<Channel, List<Long>> on : tagsOf(deliveries).entrySet()) {
        for (long tag : on.getValue()) {
          if (channels.tagsOn(on.getKey()).remove(tag)) {
            on.getKey().basicReject(tag, false);
          }
        }
      }
    } catch (IOException | ShutdownSignalException e) {
      throw failures.receiving("cannot reject", e);
    }
  }

  /**
   * Gives these back. Before {@link #drain} exactly these, oldest first whatever the order of the
   * list. After it, when everything unsettled goes back, by closing the channels: a quorum queue
   * without a delivery limit puts what is given back by name behind everything else, but what a
   * closed channel leaves, returned or not, into its old place, as a classic queue always does.
   */
  void release(List<Delivery> deliveries) throws BrokerException {
    buffer.signal().check();
    if (drained) {
      if (!overlaps) {
        channels.close(failures);
      }
      return;
    }
    try {
      for (Map.Entry<Channel, List<Long>> on : tagsOf(deliveries).entrySet()) {
        Redeliveries.of(connection)
            .requeue(on.getKey(), channels.tagsOn(on.getKey()), on.getValue());
      }
    } catch (IOException | ShutdownSignalException e) {
      throw failures.receiving("cannot give back", e);
    }
  }

  /** See {@link com.babelqueue.connect.source.Receiver#prepareReconnect}. */
  boolean prepareReconnect() {
    overlaps = connection.isOpen() && queues.stream().anyMatch(consumers::mustOverlap);
    return overlaps;
  }

  /**
   * Closes this session if it was left open for the next one, once that has a consumer on each
   * queue that may be auto-delete. Classic queues have requeued its messages when this returns.
   */
  void handOver(ChannelSession next) throws BrokerException {
    if (!overlaps) {
      return;
    }
    next.consumers.startPlaceholders(next.queues);
    try {
      channels.close(failures);
    } catch (BrokerException e) {
      // A failure here must not end the next session, which now has the only consumers.
      LOG.debug("Cannot close the channels of the last connection", e);
    } finally {
      close();
    }
  }

  @Override
  public void close() {
    overlaps = false;
    connection.abort(CLOSE_TIMEOUT_MS);
    limits.learn(connection);
    int unseen = buffer.close();
    // Only what went back by our own choice counts.
    credit.budget().requeued(drained ? unseen : 0);
  }

  /** The tags of what is about to be settled, by channel and in ascending order. */
  private Map<Channel, List<Long>> tagsOf(List<Delivery> deliveries) {
    List<Delivery> own = deliveries.stream().filter(delivery -> delivery.epoch() == epoch).toList();
    consumers.settled(own);
    Map<Channel, List<Long>> byChannel = new HashMap<>();
    channels
        .group(own, Delivery::queue)
        .forEach(
            (channel, some) ->
                byChannel.put(channel, some.stream().map(QueueConsumer::tagOf).sorted().toList()));
    return byChannel;
  }
}
