/**
 * The broker-independent half of every sink connector: records become messages, offsets are
 * committed once the broker confirms, and refused records are retried or dead-lettered. Begin with
 * {@link com.babelqueue.connect.sink.Sender}, which each broker implements. Connect calls {@link
 * com.babelqueue.connect.sink.BridgeSinkTask} and {@link
 * com.babelqueue.connect.sink.BridgeSinkConnector}. A sender gets {@link
 * com.babelqueue.connect.sink.OutboundMessage}s, and {@link
 * com.babelqueue.connect.sink.GroupedSends} keeps the order among its concurrent batches. {@link
 * com.babelqueue.connect.sink.SinkEngine} drives the task: {@code mapping} turns records into
 * messages, {@code sending} delivers them, and {@code errors} passes unsendable records to an
 * {@link com.babelqueue.connect.sink.errors.ErrantRecordHandler}.
 */
@NullMarked
package com.babelqueue.connect.sink;

import org.jspecify.annotations.NullMarked;
