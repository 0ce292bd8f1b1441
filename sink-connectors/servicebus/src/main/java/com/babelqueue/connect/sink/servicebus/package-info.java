/**
 * The sink connector for Azure Service Bus. Begin with {@link
 * com.babelqueue.connect.sink.servicebus.ServiceBusSinkConnector}; {@link
 * com.babelqueue.connect.sink.servicebus.ServiceBusSinkConfig} holds its settings, and {@link
 * com.babelqueue.connect.sink.servicebus.ServiceBusSender} sends the messages.
 */
@NullMarked
package com.babelqueue.connect.sink.servicebus;

import org.jspecify.annotations.NullMarked;
