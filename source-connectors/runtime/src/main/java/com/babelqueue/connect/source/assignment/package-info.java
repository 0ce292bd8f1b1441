/**
 * Decides which task reads which queue. Start with {@link
 * com.babelqueue.connect.source.assignment.QueueShares} for named queues, and with {@link
 * com.babelqueue.connect.source.assignment.QueueSearch} for wildcards.
 */
@NullMarked
package com.babelqueue.connect.source.assignment;

import org.jspecify.annotations.NullMarked;
