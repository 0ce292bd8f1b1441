/**
 * TLS for the clients of RabbitMQ, Redis, Pulsar and Artemis. Start with {@link
 * com.babelqueue.connect.broker.tls.TlsSettings}, the settings, and {@link
 * com.babelqueue.connect.broker.tls.TlsClient}, which builds the context from them.
 */
@NullMarked
package com.babelqueue.connect.broker.tls;

import org.jspecify.annotations.NullMarked;
