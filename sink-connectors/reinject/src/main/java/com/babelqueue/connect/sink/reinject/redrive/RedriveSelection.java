package com.babelqueue.connect.sink.reinject.redrive;

import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.sink.reinject.deadletter.DeadLetterFilter;

/**
 * Which dead letters a redrive returns. Immutable.
 *
 * @param format whether messages other than envelopes are returned too
 * @param max how many at most; 0 for all (RDV-1)
 * @param again whether to include those that an earlier redrive has returned
 * @param dryRun whether they are only counted
 */
public record RedriveSelection(
    DeadLetterFilter filter, MessageFormat format, long max, boolean again, boolean dryRun) {}
