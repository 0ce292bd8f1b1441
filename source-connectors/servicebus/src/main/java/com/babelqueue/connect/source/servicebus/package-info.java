/**
 * The source connector for Azure Service Bus. Begin with {@link
 * com.babelqueue.connect.source.servicebus.ServiceBusSourceConnector}; {@link
 * com.babelqueue.connect.source.servicebus.ServiceBusSourceConfig} defines the settings, and {@link
 * com.babelqueue.connect.source.servicebus.ServiceBusReceiver} translates the engine's calls to the
 * SDK's.
 */
@NullMarked
package com.babelqueue.connect.source.servicebus;

import org.jspecify.annotations.NullMarked;
