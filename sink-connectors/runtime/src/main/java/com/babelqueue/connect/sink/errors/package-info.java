/**
 * Handles records that are not sent, through retry topics, dead-letter topics, or Connect's errant
 * record reporter. Begin with {@link com.babelqueue.connect.sink.errors.ErrantRecords}; {@link
 * com.babelqueue.connect.sink.errors.KafkaWrites} writes the records and retries failed writes.
 */
@NullMarked
package com.babelqueue.connect.sink.errors;

import org.jspecify.annotations.NullMarked;
