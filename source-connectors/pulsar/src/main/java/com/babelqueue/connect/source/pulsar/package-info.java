/**
 * The source connector for Apache Pulsar. Begin with {@link
 * com.babelqueue.connect.source.pulsar.PulsarSourceConnector}; {@link
 * com.babelqueue.connect.source.pulsar.PulsarSourceConfig} defines the settings, and {@code
 * PulsarReceiver} receives and settles messages.
 */
@NullMarked
package com.babelqueue.connect.source.pulsar;

import org.jspecify.annotations.NullMarked;
