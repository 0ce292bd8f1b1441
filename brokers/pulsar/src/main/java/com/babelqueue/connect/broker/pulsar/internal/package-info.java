/**
 * The code that relies on internals of Pulsar's client; review it at each client upgrade. Start
 * with {@link com.babelqueue.connect.broker.pulsar.internal.SourceClient}. Reflective access is in
 * {@link com.babelqueue.connect.broker.pulsar.internal.ClientInternals}.
 */
@NullMarked
package com.babelqueue.connect.broker.pulsar.internal;

import org.jspecify.annotations.NullMarked;
