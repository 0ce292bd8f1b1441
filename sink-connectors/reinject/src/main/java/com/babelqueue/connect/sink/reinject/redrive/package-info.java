/**
 * Returns each dead letter to its topic once (RDV-1 to RDV-6), for the connector and for the
 * command line. Start with {@link com.babelqueue.connect.sink.reinject.redrive.Redrive}, which
 * decides whether and where each dead letter is redriven; {@link
 * com.babelqueue.connect.sink.reinject.redrive.PartitionRedrive} writes in batches, and {@link
 * com.babelqueue.connect.sink.reinject.redrive.TopicLedger} remembers what was returned.
 */
@NullMarked
package com.babelqueue.connect.sink.reinject.redrive;

import org.jspecify.annotations.NullMarked;
