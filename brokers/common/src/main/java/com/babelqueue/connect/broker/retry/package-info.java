/**
 * Backoff after failures, and the logging of outages. Start with {@link
 * com.babelqueue.connect.broker.retry.Reconnector}, which sources and sinks share.
 */
@NullMarked
package com.babelqueue.connect.broker.retry;

import org.jspecify.annotations.NullMarked;
