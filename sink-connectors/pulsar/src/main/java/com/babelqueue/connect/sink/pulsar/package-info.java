/**
 * The sink connector for Apache Pulsar topics. Begin with {@link
 * com.babelqueue.connect.sink.pulsar.PulsarSinkConnector}; {@link
 * com.babelqueue.connect.sink.pulsar.PulsarSinkConfig} holds its settings. The engine calls {@code
 * PulsarSender}, {@code SendingSession} is one of its connections, and {@code TopicProducer} sends
 * to one topic and reports each message's outcome.
 */
@NullMarked
package com.babelqueue.connect.sink.pulsar;

import org.jspecify.annotations.NullMarked;
