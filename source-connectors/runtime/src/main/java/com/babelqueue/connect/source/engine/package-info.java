/**
 * Moves a message from its receiver to Connect, and its acknowledgement back. Start with {@code
 * SourceEngine.step}, the loop of the engine's thread. {@code DeliveryIntake} turns each delivery
 * into an {@code InFlightMessage}, which holds all of its state. {@code Admission} says when it is
 * mapped, and {@code MessageMapping} acts on the result. {@link
 * com.babelqueue.connect.source.engine.RecordHandoff} carries its record to Connect and Connect's
 * report back. {@code ConnectReports} decides what the report means, and {@code Settlements} tells
 * the broker.
 *
 * <p>The other classes serve that path: {@code ReceiveThrottle} says how much to receive, {@code
 * LockRenewal} and {@code HeldMessages} keep messages that wait, {@code EndedHolds} resumes them,
 * {@code StoppedQueues} keeps the messages behind a refused record, {@code RefusedMessages} retries
 * them, and {@code ReceiverConnection} reconnects.
 *
 * <p>Connect <b>reports</b> a record, as written or dropped, through {@code commitRecord}. A
 * <b>ticker value</b> is a {@code System.nanoTime} reading.
 */
@NullMarked
package com.babelqueue.connect.source.engine;

import org.jspecify.annotations.NullMarked;
