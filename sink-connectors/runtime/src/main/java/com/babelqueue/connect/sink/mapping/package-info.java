/**
 * Maps Kafka records to messages. Begin with {@link
 * com.babelqueue.connect.sink.mapping.MessageMapper}; a record that cannot be mapped gets a {@link
 * com.babelqueue.connect.sink.mapping.RecordError}.
 */
@NullMarked
package com.babelqueue.connect.sink.mapping;

import org.jspecify.annotations.NullMarked;
