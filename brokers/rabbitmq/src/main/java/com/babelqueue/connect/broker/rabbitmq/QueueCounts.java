package com.babelqueue.connect.broker.rabbitmq;

import com.rabbitmq.client.AMQP.Queue.DeclareOk;
import com.rabbitmq.client.Channel;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/** The ready messages and the consumers of a queue. */
public record QueueCounts(int messages, int consumers) {
  /** RabbitMQ waits this long for a quorum queue, and then reports 0 as both counts. */
  private static final Duration BROKER_TIMEOUT = Duration.ofMillis(250);

  /** Reads a queue's counts; empty if two zeros may mean that the broker timed out. */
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
