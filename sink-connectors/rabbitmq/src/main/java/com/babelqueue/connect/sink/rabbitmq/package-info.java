/**
 * The sink connector that writes Kafka topics to RabbitMQ. Begin with {@link
 * com.babelqueue.connect.sink.rabbitmq.RabbitMqSinkConfig} for the settings, and with {@link
 * com.babelqueue.connect.sink.rabbitmq.RabbitMqSender} for how messages are sent. {@link
 * com.babelqueue.connect.sink.rabbitmq.PublishSession} publishes over one channel, {@link
 * com.babelqueue.connect.sink.rabbitmq.Routing} chooses a message's route, and {@link
 * com.babelqueue.connect.sink.rabbitmq.UnconfirmedPublishes} tracks its outcome.
 */
@NullMarked
package com.babelqueue.connect.sink.rabbitmq;

import org.jspecify.annotations.NullMarked;
