/**
 * The Azure Service Bus code that the source and the sink share: settings, clients, envelope
 * mapping and failure classification. Start with {@link
 * com.babelqueue.connect.broker.servicebus.ServiceBusSettings}, from which {@link
 * com.babelqueue.connect.broker.servicebus.ServiceBusClients} builds the SDK's clients for an
 * {@link com.babelqueue.connect.broker.servicebus.EntityPath}. {@link
 * com.babelqueue.connect.broker.servicebus.ServiceBusBinding} names and reads the properties for
 * envelope fields, and {@link com.babelqueue.connect.broker.servicebus.ServiceBusProjection} writes
 * them. {@link com.babelqueue.connect.broker.amqp.AmqpValues} converts AMQP's types to plain ones,
 * and {@link com.babelqueue.connect.broker.servicebus.ServiceBusFailures} says which failures are
 * transient.
 */
@NullMarked
package com.babelqueue.connect.broker.servicebus;

import org.jspecify.annotations.NullMarked;
