/**
 * One connector, from a file or a worker, and what both check and status find about it. Start with
 * {@link com.babelqueue.connect.cli.connector.ConnectorState}.
 */
@NullMarked
package com.babelqueue.connect.cli.connector;

import org.jspecify.annotations.NullMarked;
