package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.rabbitmq.QueueCounts;
import com.babelqueue.connect.source.Delivery;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.Envelope;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a quorum queue's order over two stops in a row. The queue puts what a channel leaves behind
 * what still waits from an earlier requeue, so a channel that ends amid redeliveries takes the rest
 * of them first, and leaves them all together. Owned by the engine's thread.
 */
final class WaitingRedeliveries {
  /** Up to so many new messages are taken with the last redeliveries, at the cost of a delivery. */
  private static final int STEP = 500;

  /** A queue with a single active consumer sends nothing to another. */
  private static final Duration LULL = Duration.ofMillis(500);

  /** Those whose latest delivery was a redelivery that can spare another. */
  private final Set<String> queues = new LinkedHashSet<>();

  /** Takes each delivery, in its queue's order. Only a quorum queue counts deliveries. */
  void note(Delivery delivery) {
    if (delivery.isRedelivered()
        && delivery.deliveryCount() > 1
        && !delivery.isNearDeliveryLimit()) {
      queues.add(delivery.queue());
    } else if (!queues.isEmpty()) {
      queues.remove(delivery.queue());
    }
  }

  /**
   * Has their channels take them, unread, just before those are closed.
   *
   * @param capacity how many messages may be in transit
   */
  void takeAll(QueueChannels channels, int capacity, Duration limit)
      throws IOException, InterruptedException {
    if (!channels.haveSpareConsumer()) {
      return;
    }
    long end = System.nanoTime() + limit.toNanos();
    Map<Channel, Taker> latest = new HashMap<>();
    Deque<String> waiting = new ArrayDeque<>(queues);
    while (!waiting.isEmpty()) {
      String queue = waiting.remove();
      Channel channel = channels.of(queue);
      boolean more = true;
      while (more && System.nanoTime() - end < 0) {
        Optional<QueueCounts> counts = QueueCounts.of(channel, queue, System::nanoTime);
        if (counts.isEmpty()) {
          // The others go first, so that a silent queue does not use up their time.
          waiting.add(queue);
          break;
        }
        int count = Math.min(Math.min(STEP, capacity), counts.get().messages());
        if (count == 0) {
          break;
        }
        Taker taker = new Taker(channel, count);
        Taker before = latest.put(channel, taker);
        if (before != null && !before.cancel(end)) {
          return;
        }
        more = taker.takesOnlyRedeliveries(queue, end);
      }
    }
  }

  /** Drops the bodies. The client calls it on a thread of its own. */
  private static final class Taker extends DefaultConsumer {
    private final Semaphore arrived = new Semaphore(0);
    private volatile boolean metNewOne;

    /** Owned by the engine's thread, like the next. */
    private int expected;

    private String tag = "";

    Taker(Channel channel, int count) {
      super(channel);
      this.expected = count;
    }

    boolean takesOnlyRedeliveries(String queue, long end) throws IOException, InterruptedException {
      getChannel().basicQos(expected);
      tag = getChannel().basicConsume(queue, false, this);
      boolean arriving = true;
      while (arriving && expected > 0 && !metNewOne) {
        arriving = awaitOne(end);
      }
      return arriving && !metNewOne;
    }

    /**
     * Frees the channel's spare consumer, once nothing is in transit to it. The channel keeps what
     * it took.
     *
     * @return false when the time is up
     */
    boolean cancel(long end) throws IOException, InterruptedException {
      while (expected > 0) {
        awaitOne(end);
      }
      if (System.nanoTime() - end >= 0) {
        return false;
      }
      getChannel().basicCancel(tag);
      return true;
    }

    /** After a lull no more are expected. */
    private boolean awaitOne(long end) throws InterruptedException {
      long wait = Math.min(LULL.toNanos(), end - System.nanoTime());
      boolean came = arrived.tryAcquire(wait, TimeUnit.NANOSECONDS);
      expected = came ? expected - 1 : 0;
      return came;
    }

    @Override
    public void handleDelivery(
        String consumerTag, Envelope envelope, AMQP.BasicProperties properties, byte[] body) {
      if (!envelope.isRedeliver()) {
        metNewOne = true;
      }
      arrived.release();
    }
  }
}
