/**
 * The source connector that reads RabbitMQ queues into Kafka topics. Begin with {@link
 * com.babelqueue.connect.source.rabbitmq.RabbitMqSourceConfig} for the settings, and with {@link
 * com.babelqueue.connect.source.rabbitmq.RabbitMqReceiver} for how messages are received and
 * settled; {@link com.babelqueue.connect.source.rabbitmq.ChannelSession} manages one connection.
 */
@NullMarked
package com.babelqueue.connect.source.rabbitmq;

import org.jspecify.annotations.NullMarked;
