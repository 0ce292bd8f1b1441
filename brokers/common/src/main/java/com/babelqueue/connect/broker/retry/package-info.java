/**
 * When to try again after a failure, and how often to log it. Start with {@link
 * com.babelqueue.connect.broker.retry.Reconnector}, which sources and sinks share.
 */
@NullMarked
package com.babelqueue.connect.broker.retry;

import org.jspecify.annotations.NullMarked;
