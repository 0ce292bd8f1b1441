/**
 * The code that relies on internals of the RabbitMQ client; review it when upgrading the client.
 * Start with {@link com.babelqueue.connect.broker.rabbitmq.internal.InboundFrames}.
 */
@NullMarked
package com.babelqueue.connect.broker.rabbitmq.internal;

import org.jspecify.annotations.NullMarked;
