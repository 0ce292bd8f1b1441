package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.source.rabbitmq.DeliveryTags.Frame;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/** How each broker version requeues messages, and counts redeliveries on quorum queues. */
enum Redeliveries {
  /** RabbitMQ up to 4.2, where every requeue raises {@code x-delivery-count}. */
  UP_TO_4_2,

  /**
   * RabbitMQ from 4.3, where every requeue raises {@code x-acquired-count}. A {@code basic.nack} no
   * longer counts towards the delivery limit; a {@code basic.reject} does.
   */
  FROM_4_3,

  /** Any other broker. Qpid Broker-J requeues only the last message of a {@code multiple} nack. */
  OTHER_BROKER;

  private static final String DELIVERY_COUNT = "x-delivery-count";
  private static final String ACQUIRED_COUNT = "x-acquired-count";

  private static final Pattern OLD_VERSION = Pattern.compile("3\\.|4\\.[0-2]\\b");

  static Redeliveries of(Connection connection) {
    if (!QueueProperties.isRabbitMq(connection)) {
      return OTHER_BROKER;
    }
    String version = String.valueOf(connection.getServerProperties().get("version"));
    return OLD_VERSION.matcher(version).lookingAt() ? UP_TO_4_2 : FROM_4_3;
  }

  /**
   * Returns a redelivered message's delivery count, including this delivery; 0 if its queue does
   * not count deliveries. Only the deliveries that count towards the delivery limit are included.
   */
  int deliveryCount(List<NativeHeader> headers) {
    int failed = count(headers, DELIVERY_COUNT);
    int acquired = count(headers, ACQUIRED_COUNT);
    // After nacks alone, the queue sets no x-delivery-count, so a higher one is the publisher's.
    boolean onlyNacked = acquired > 0 && (failed == 0 || (this == FROM_4_3 && failed > acquired));
    return onlyNacked ? 1 : failed;
  }

  private static int count(List<NativeHeader> headers, String name) {
    return NativeHeader.valueOf(headers, name) instanceof Number earlier
            && earlier.longValue() >= 0
            && earlier.longValue() < Integer.MAX_VALUE
        ? earlier.intValue() + 1
        : 0;
  }

  /**
   * Requeues messages and counts a delivery, so that a message that the task can never read reaches
   * the queue's dead-letter exchange.
   *
   * @param released their tags, in ascending order
   */
  void requeue(Channel channel, DeliveryTags tags, List<Long> released) throws IOException {
    if (this == UP_TO_4_2) {
      for (Frame frame : tags.settle(released)) {
        channel.basicNack(frame.tag(), frame.multiple(), true);
      }
      return;
    }
    for (long tag : released) {
      if (tags.remove(tag)) {
        channel.basicReject(tag, true);
      }
    }
  }
}
