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
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a quorum queue's order when a task stops twice in quick succession. The queue puts a closed
 * channel's messages behind those still waiting from an earlier requeue. So before a channel
 * closes, this class consumes the remaining redeliveries; closing then requeues all messages
 * together. Owned by the engine's thread.
 */
final class WaitingRedeliveries {
  /**
   * The most messages to take at once. It is limited because a step may also take new messages,
   * which raises their delivery count.
   */
  private static final int STEP = 500;

  /**
   * The longest wait for a message. A queue with a single active consumer sends nothing to a second
   * consumer.
   */
  private static final Duration QUIET_PERIOD = Duration.ofMillis(500);

  /** The queues whose latest delivery was a redelivery that is not near the delivery limit. */
  private final Set<String> queues = new LinkedHashSet<>();

  /**
   * Records a delivery; call it for every delivery, in queue order. Only quorum queues are
   * recorded, since other queues report no delivery count.
   */
  void note(Delivery delivery) {
    if (delivery.isRedelivered()
        && delivery.deliveryCount() > 0
        && !delivery.isNearDeliveryLimit()) {
      queues.add(delivery.queue());
    } else if (!queues.isEmpty()) {
      queues.remove(delivery.queue());
    }
  }

  /** Forgets all queues but these. */
  void retain(Collection<String> read) {
    queues.retainAll(read);
  }

  /**
   * Consumes the waiting redeliveries without reading them, just before their channels close.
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
          // Retry this queue last, so that it does not use up the other queues' time.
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

  /** A consumer that takes messages and drops their bodies. Called on the client's thread. */
  private static final class Taker extends DefaultConsumer {
    private final Semaphore arrived = new Semaphore(0);
    private volatile boolean sawFirstDelivery;

    /** The number of messages still expected. Owned by the engine's thread, like the tag. */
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
      while (arriving && expected > 0 && !sawFirstDelivery) {
        arriving = awaitOne(end);
      }
      return arriving && !sawFirstDelivery;
    }

    /**
     * Cancels this consumer once no message is in transit to it. Its messages stay unacknowledged
     * on the channel.
     *
     * @return false on a timeout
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

    /** Waits for one message. After a timeout, no more messages are expected. */
    private boolean awaitOne(long end) throws InterruptedException {
      long wait = Math.min(QUIET_PERIOD.toNanos(), end - System.nanoTime());
      boolean came = arrived.tryAcquire(wait, TimeUnit.NANOSECONDS);
      expected = came ? expected - 1 : 0;
      return came;
    }

    @Override
    public void handleDelivery(
        String consumerTag, Envelope envelope, AMQP.BasicProperties properties, byte[] body) {
      if (!envelope.isRedeliver()) {
        sawFirstDelivery = true;
      }
      arrived.release();
    }
  }
}
