package com.babelqueue.connect.source.rabbitmq;

/**
 * What the inspection of a queue has found that matters to its consumer.
 *
 * @param singleActiveConsumer whether RabbitMQ gives the queue to a waiting consumer when the
 *     task's own ends
 * @param mayAutoDelete whether RabbitMQ may delete the queue when its last consumer ends, since the
 *     user has no permission to see that. Only a classic queue can be auto-delete
 */
record QueueTraits(
    boolean quorum, DeliveryLimit limit, boolean singleActiveConsumer, boolean mayAutoDelete) {
  static final QueueTraits NONE = new QueueTraits(false, DeliveryLimit.NONE, false, false);
}
