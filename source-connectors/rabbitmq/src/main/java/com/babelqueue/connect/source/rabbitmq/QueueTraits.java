package com.babelqueue.connect.source.rabbitmq;

/**
 * The results of a queue's inspection that matter to its consumer.
 *
 * @param singleActiveConsumer whether RabbitMQ passes the queue to a waiting consumer when the
 *     task's consumer ends
 * @param mayAutoDelete whether auto-delete cannot be ruled out, because the user lacks permission
 *     to check; true only for classic queues
 */
record QueueTraits(
    boolean quorum, DeliveryLimit limit, boolean singleActiveConsumer, boolean mayAutoDelete) {
  static final QueueTraits NONE = new QueueTraits(false, DeliveryLimit.NONE, false, false);
}
