/**
 * Flow control between a broker and the engine (SOURCE-3, SOURCE-14). Start with {@link
 * com.babelqueue.connect.source.flow.CreditAllocator}.
 *
 * <p>Brokers take credit in messages, while memory is limited in bytes. The allocator sizes each
 * queue's prefetch window from the mean message size, and a receiver applies the window with its
 * broker's flow control ({@link com.babelqueue.connect.source.flow.CreditTerms}). The messages that
 * the broker then sends wait in a {@link com.babelqueue.connect.source.flow.PrefetchBuffer}, or in
 * the client's own buffer. The {@link com.babelqueue.connect.source.flow.ByteBudget} counts their
 * bytes, and refuses the excess messages when the size estimate is too low. Brokers that send only
 * on request need no windows, and use {@link com.babelqueue.connect.source.flow.PullCredit}.
 *
 * <p><b>Credit</b> is the number of messages that a broker may still send. A queue's <b>window</b>
 * is the credit that it has when none is used, and the <b>read-ahead</b> is the number of bytes
 * worth prefetching to keep Kafka busy.
 */
@NullMarked
package com.babelqueue.connect.source.flow;

import org.jspecify.annotations.NullMarked;
