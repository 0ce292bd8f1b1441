/**
 * The source connector that reads ActiveMQ Artemis queues into Kafka topics. Begin with {@link
 * com.babelqueue.connect.source.artemis.ArtemisSourceConfig} for the settings, and with {@link
 * com.babelqueue.connect.source.artemis.ArtemisReceiver} for how messages are received and settled;
 * {@link com.babelqueue.connect.source.artemis.QueueSession} manages one connection.
 */
@NullMarked
package com.babelqueue.connect.source.artemis;

import org.jspecify.annotations.NullMarked;
