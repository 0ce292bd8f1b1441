/**
 * What the ActiveMQ Artemis source and sink share (AMQP 1.0 through Qpid JMS). Begin with {@link
 * com.babelqueue.connect.broker.artemis.ArtemisSettings}; {@link
 * com.babelqueue.connect.broker.artemis.ArtemisConnections} opens connections, {@link
 * com.babelqueue.connect.broker.artemis.ArtemisBinding} names the properties for envelope fields,
 * {@link com.babelqueue.connect.broker.artemis.ArtemisBody}, {@link
 * com.babelqueue.connect.broker.artemis.ArtemisHeaders} and {@link
 * com.babelqueue.connect.broker.artemis.ArtemisMetadata} turn the client's messages into plain
 * types, {@link com.babelqueue.connect.broker.artemis.ArtemisProjection} builds outgoing messages,
 * {@link com.babelqueue.connect.broker.artemis.ManagementLookup} looks up queues and addresses, and
 * {@link com.babelqueue.connect.broker.artemis.ArtemisFailures} classifies failures.
 */
@NullMarked
package com.babelqueue.connect.broker.artemis;

import org.jspecify.annotations.NullMarked;
