/**
 * Returns records to their work topic: from the retry topics after their delay, and from the
 * dead-letter topic on an operator's request (REI-2 to REI-9, RDV-1 to RDV-6). Start with {@link
 * com.babelqueue.connect.sink.reinject.ReinjectEngine} for retry topics, and with {@link
 * com.babelqueue.connect.sink.reinject.RedriveEngine} for dead letters.
 */
@NullMarked
package com.babelqueue.connect.sink.reinject;

import org.jspecify.annotations.NullMarked;
