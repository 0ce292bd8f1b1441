/**
 * Tracks messages until the broker confirms them: order, retries, in-flight limits, duplicates and
 * reconnects. Begin with {@link com.babelqueue.connect.sink.sending.SendPipeline}.
 */
@NullMarked
package com.babelqueue.connect.sink.sending;

import org.jspecify.annotations.NullMarked;
