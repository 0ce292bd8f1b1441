/**
 * Follows a record through Connect's transforms, converters and producer. This relies on the order
 * in which Connect calls a record's methods, which no API promises (CONNECT-28), so check this
 * package against each new version of Connect. Start with {@link
 * com.babelqueue.connect.source.watch.RecordWatch}.
 */
@NullMarked
package com.babelqueue.connect.source.watch;

import org.jspecify.annotations.NullMarked;
