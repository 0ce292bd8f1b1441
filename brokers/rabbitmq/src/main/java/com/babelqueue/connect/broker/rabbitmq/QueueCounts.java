package com.babelqueue.connect.broker.rabbitmq;

import com.rabbitmq.client.AMQP.Queue.DeclareOk;
import com.rabbitmq.client.Channel;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/** A queue's numbers of ready messages and consumers. */
public record QueueCounts(int messages, int consumers) {
  /** RabbitMQ waits this long for a quorum queue, and then reports 0 as both counts. */
  private static final Duration BROKER_TIMEOUT = Duration.ofMillis(250);

  /**
   * Reads a queue's counts; empty if both are zero after a slow response, which may be a broker
   * timeout.
   */
  public static Optional<QueueCounts> of(Channel channel, String queue, LongSupplier nanoClock)
      throws IOException {
    long begin = nanoClock.getAsLong();
    DeclareOk response = channel.queueDeclarePassive(queue);
    boolean late = nanoClock.getAsLong() - begin >= BROKER_TIMEOUT.toNanos();
    return late && response.getMessageCount() == 0 && response.getConsumerCount() == 0
        ? Optional.empty()
        : Optional.of(new QueueCounts(response.getMessageCount(), response.getConsumerCount()));
  }
}
