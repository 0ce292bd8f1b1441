/**
 * The types that a broker's source connector implements or extends. Start with {@link
 * com.babelqueue.connect.source.Receiver}, which returns a {@link
 * com.babelqueue.connect.source.Delivery} for each message and settles it, then {@link
 * com.babelqueue.connect.source.BridgeSourceTask}, which Connect calls.
 *
 * <p>Of the subpackages, a broker's connector uses only {@code flow} and {@code settings}. {@code
 * engine} moves messages from receipt to settlement; {@code mapping} makes records; {@code offsets}
 * makes their offsets; {@code flow} limits the prefetch; {@code assignment} assigns queues to
 * tasks; {@code watch} follows a record through Connect.
 */
@NullMarked
package com.babelqueue.connect.source;

import org.jspecify.annotations.NullMarked;
