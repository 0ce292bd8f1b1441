/**
 * The model of a connector read from a file or a worker, and the rules that {@code check} and
 * {@code status} share. Start with {@link com.babelqueue.connect.cli.connector.ConnectorState}.
 */
@NullMarked
package com.babelqueue.connect.cli.connector;

import org.jspecify.annotations.NullMarked;
