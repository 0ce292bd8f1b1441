/**
 * The Apache Pulsar code that the source and the sink share: settings, clients, envelope mapping
 * and failure classification. Start with {@link
 * com.babelqueue.connect.broker.pulsar.PulsarSettings}, from which {@link
 * com.babelqueue.connect.broker.pulsar.PulsarClients} opens clients. {@link
 * com.babelqueue.connect.broker.pulsar.PulsarBinding} names and reads the properties for envelope
 * fields, and {@link com.babelqueue.connect.broker.pulsar.PulsarProjection} writes them. {@link
 * com.babelqueue.connect.broker.pulsar.PulsarTopic} parses topic names, and {@link
 * com.babelqueue.connect.broker.pulsar.PassThrough} passes settings on to the client. {@link
 * com.babelqueue.connect.broker.pulsar.PulsarFailures} says which failures are transient, and
 * {@link com.babelqueue.connect.broker.pulsar.SendRefusal} which affect only one message or topic.
 */
@NullMarked
package com.babelqueue.connect.broker.pulsar;

import org.jspecify.annotations.NullMarked;
