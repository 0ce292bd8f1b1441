package com.babelqueue.connect.sink.reinject.redrive;

import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.sink.reinject.deadletter.DeadLetterFilter;

/**
 * Selects the dead letters to redrive. Immutable.
 *
 * @param format which messages are redriven, and in which form
 * @param max the maximum number of dead letters; 0 for all (RDV-1)
 * @param again whether to include dead letters that an earlier redrive has returned
 * @param dryRun whether dead letters are only counted
 */
public record RedriveSelection(
    DeadLetterFilter filter, MessageFormat format, long max, boolean again, boolean dryRun) {}
