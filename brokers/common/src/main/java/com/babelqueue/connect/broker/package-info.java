/**
 * The code that sources and sinks of all brokers share, in a package for each subject. Begin with
 * {@link com.babelqueue.connect.broker.BrokerBinding}, with which a broker's module describes
 * itself to the runtimes, and {@link com.babelqueue.connect.broker.BrokerException}, which
 * represents every client failure.
 */
@NullMarked
package com.babelqueue.connect.broker;

import org.jspecify.annotations.NullMarked;
