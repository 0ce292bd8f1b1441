package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.client.ParallelCalls;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqFailures;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownListener;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * The channels on which a connection consumes: as few as the {@link BrokerLimits} allow. A queue
 * stays on its channel, so its messages arrive, are acknowledged and are requeued in their order.
 * Further queues may add channels, and no channel closes before the others.
 */
final class QueueChannels {
  /**
   * The most channels to keep free for queue inspection, which needs one channel per queue checked
   * in parallel.
   */
  private static final int LEFT_FOR_INSPECTION = 64;

  private static final String THREADS = "rabbitmq-channels";

  private final Connection connection;
  private final BrokerLimits limits;
  private final RabbitMqFailures failures;
  private final ShutdownListener closed;
  private final List<Channel> all = new ArrayList<>();
  private final Map<String, Channel> byQueue = new HashMap<>();
  private final Map<Channel, DeliveryTags> tags = new HashMap<>();

  /** The number of queues that are read on each channel. */
  private final Map<Channel, Integer> load = new HashMap<>();

  private final boolean spareConsumer;

  /**
   * Opens the channels. If that fails, the caller closes the connection.
   *
   * @param closed called when a channel closes, on the client's threads
   */
  QueueChannels(
      Connection connection,
      List<String> queues,
      BrokerLimits limits,
      RabbitMqFailures failures,
      ShutdownListener closed)
      throws BrokerException {
    this.connection = connection;
    this.limits = limits;
    this.failures = failures;
    this.closed = closed;
    int count = count(queues.size(), limits.queuesPerChannel(), connection);
    int maxPerChannel = (queues.size() + count - 1) / count;
    if (maxPerChannel > limits.consumersPerChannel()) {
      // Fail permanently: each retry would receive some messages and raise their delivery count.
      throw BrokerException.unusable(
          RabbitMqSourceConfig.QUEUES.key(),
          "this task has "
              + queues.size()
              + " queues, but the broker's channel_max and consumer_max_per_channel allow only "
              + count * limits.consumersPerChannel()
              + "; raise one of these limits, or raise tasks.max",
          null);
    }
    spareConsumer = maxPerChannel < limits.consumersPerChannel();
    openUpTo(count);
    for (int i = 0; i < queues.size(); i++) {
      assign(queues.get(i), all.get(i % count));
    }
  }

  private void openUpTo(int count) throws BrokerException {
    if (count <= all.size()) {
      return;
    }
    for (Channel channel :
        ParallelCalls.ask(
            Collections.nCopies(count - all.size(), connection),
            THREADS,
            on -> open(on, failures))) {
      channel.addShutdownListener(closed);
      all.add(channel);
      tags.put(channel, new DeliveryTags());
      load.put(channel, 0);
    }
  }

  private void assign(String queue, Channel channel) {
    byQueue.put(queue, channel);
    load.merge(channel, 1, Integer::sum);
  }

  /**
   * Gives further queues a channel.
   *
   * @return false if the broker's limits do not allow that; the connection must then be closed
   */
  boolean add(List<String> queues) throws BrokerException {
    int total = queues.size() + load.values().stream().mapToInt(Integer::intValue).sum();
    openUpTo(count(total, limits.queuesPerChannel(), connection));
    for (String queue : queues) {
      assign(
          queue,
          Collections.min(all, Comparator.comparing(channel -> load.getOrDefault(channel, 0))));
    }
    return Collections.max(load.values()) <= limits.consumersPerChannel() - (spareConsumer ? 1 : 0);
  }

  /** Frees a queue's place on its channel. Its messages can be settled until {@link #forget}. */
  void drop(String queue) {
    load.merge(of(queue), -1, Integer::sum);
  }

  void forget(String dropped) {
    byQueue.remove(dropped);
  }

  /**
   * Returns how many channels to open. The broker reports {@code channel_max}, so that limit
   * overrides {@code queuesPerChannel}, which may be a guess.
   */
  private static int count(int queues, int queuesPerChannel, Connection connection) {
    int wanted = (queues - 1) / queuesPerChannel + 1;
    int allowed = channelMax(connection) - Math.min(queues, leftForInspection(connection));
    return Math.max(1, Math.min(wanted, allowed));
  }

  static int leftForInspection(Connection connection) {
    return Math.max(1, Math.min(channelMax(connection) / 4, LEFT_FOR_INSPECTION));
  }

  private static int channelMax(Connection connection) {
    return connection.getChannelMax() == 0 ? Integer.MAX_VALUE : connection.getChannelMax();
  }

  private static Channel open(Connection connection, RabbitMqFailures failures)
      throws BrokerException {
    try {
      return failures.channelOf(connection);
    } catch (IOException | ShutdownSignalException e) {
      throw failures.inUse("cannot open a channel", e);
    }
  }

  List<Channel> all() {
    return all;
  }

  Channel of(String queue) {
    return Objects.requireNonNull(byQueue.get(queue));
  }

  DeliveryTags tagsOn(Channel channel) {
    return Objects.requireNonNull(tags.get(channel));
  }

  /** Whether each channel may have one more consumer than it has queues. */
  boolean haveSpareConsumer() {
    return spareConsumer;
  }

  <T> Map<Channel, List<T>> group(Collection<T> items, Function<T, String> queueOf) {
    Map<Channel, List<T>> groups = new LinkedHashMap<>();
    for (T item : items) {
      groups.computeIfAbsent(of(queueOf.apply(item)), channel -> new ArrayList<>()).add(item);
    }
    return groups;
  }

  /**
   * Runs an action on each item: in order within a channel, and the channels in parallel, so that
   * their round trips overlap.
   */
  <T> void forEach(List<T> items, Function<T, String> queueOf, Action<T> action)
      throws BrokerException {
    if (items.isEmpty()) {
      return;
    }
    ParallelCalls.ask(
        List.copyOf(group(items, queueOf).values()),
        THREADS,
        ofChannel -> {
          for (T item : ofChannel) {
            action.on(item);
          }
          return ofChannel;
        });
  }

  /** Closes the channels, and returns once the broker has handled all that was sent on them. */
  void close() throws BrokerException {
    ParallelCalls.ask(
        all,
        THREADS,
        channel -> {
          try {
            channel.close();
            return channel;
          } catch (IOException | TimeoutException | ShutdownSignalException e) {
            throw failures.receiving("cannot close a channel", e);
          }
        });
  }

  /** An action for {@link #forEach}; may run on any thread. */
  @FunctionalInterface
  interface Action<T> {
    void on(T item) throws BrokerException;
  }
}
