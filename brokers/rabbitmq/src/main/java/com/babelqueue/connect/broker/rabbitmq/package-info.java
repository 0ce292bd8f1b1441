/**
 * What the RabbitMQ source and sink share (AMQP 0-9-1). Begin with {@link
 * com.babelqueue.connect.broker.rabbitmq.RabbitMqSettings}; {@link
 * com.babelqueue.connect.broker.rabbitmq.RabbitMqConnections} opens connections, {@link
 * com.babelqueue.connect.broker.rabbitmq.QueueDeclaration} checks or declares queues, {@link
 * com.babelqueue.connect.broker.rabbitmq.RabbitMqBinding} names the headers for envelope fields,
 * {@link com.babelqueue.connect.broker.rabbitmq.RabbitMqProjection} writes those fields, {@link
 * com.babelqueue.connect.broker.rabbitmq.RabbitMqHeaders} and {@link
 * com.babelqueue.connect.broker.rabbitmq.RabbitMqMetadata} convert the client's types to plain Java
 * types, and {@link com.babelqueue.connect.broker.rabbitmq.RabbitMqFailures} classifies failures.
 */
@NullMarked
package com.babelqueue.connect.broker.rabbitmq;

import org.jspecify.annotations.NullMarked;
