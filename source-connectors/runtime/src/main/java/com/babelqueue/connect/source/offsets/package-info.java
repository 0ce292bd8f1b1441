/**
 * Decides what Connect stores as source offsets, and uses those offsets to recognize redeliveries.
 * Start with {@link com.babelqueue.connect.source.offsets.DeliveryTracking}, which has an
 * implementation for at-least-once, for exactly-once and for streams. {@code QueueOffset} states
 * the invariants of exactly-once, and {@code Doubt} explains how a message without a unique broker
 * id is recognized; {@link com.babelqueue.connect.source.offsets.StoredOffset} and {@code
 * MessageIdentity} are stored formats.
 *
 * <p>The names and comments in this package use these terms:
 *
 * <ul>
 *   <li>A <b>start</b> or <b>task run</b> is one run of a task for a queue. Starts are numbered,
 *       and each writes its own offset.
 *   <li>A <b>session</b> is one connection to the broker.
 *   <li>An offset <b>names</b> a message if it lists the message's identity, so that the next task
 *       can recognize its redelivery.
 *   <li>A message is <b>numbered</b> if its broker gives it an id that no other message has. Other
 *       messages are recognized by a digest of their content.
 *   <li>A message is <b>decided</b> once its record is in Kafka or was dropped on purpose.
 *   <li>A message is <b>in doubt</b> if its record is in Kafka and the broker may deliver it again.
 * </ul>
 */
@NullMarked
package com.babelqueue.connect.source.offsets;

import org.jspecify.annotations.NullMarked;
