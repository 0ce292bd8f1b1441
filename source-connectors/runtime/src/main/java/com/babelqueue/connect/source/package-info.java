/**
 * What a broker's source connector implements or extends. Start with {@link
 * com.babelqueue.connect.source.Receiver}, which gives out a {@link
 * com.babelqueue.connect.source.Delivery} for each message and settles it, then {@link
 * com.babelqueue.connect.source.BridgeSourceTask}, which Connect calls.
 *
 * <p>Of the packages below, a broker uses only {@code flow}. {@code engine} moves messages and has
 * the path of one; {@code mapping} makes records, {@code offsets} their offsets; {@code flow}
 * limits what a broker delivers ahead; {@code assignment} gives queues to tasks; {@code watch}
 * follows a record through Connect.
 */
@NullMarked
package com.babelqueue.connect.source;

import org.jspecify.annotations.NullMarked;
