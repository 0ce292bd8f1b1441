/**
 * Turns a delivery into a record, a dead letter, or a reason why neither can be written. Start with
 * {@link com.babelqueue.connect.source.mapping.RecordMapper}. Nothing here changes a message's
 * state.
 */
@NullMarked
package com.babelqueue.connect.source.mapping;

import org.jspecify.annotations.NullMarked;
