package com.babelqueue.connect.source.pulsar;

import org.apache.pulsar.client.api.Message;
import org.jspecify.annotations.Nullable;

/**
 * A message taken from the client, with its source and schema.
 *
 * @param source see {@link AckHandle#source}
 * @param schema the value of its schema header; null for plain bytes
 * @param schemaUnreadable whether it has a schema that the cluster failed to read
 */
record Taken(
    String source, Message<byte[]> message, @Nullable String schema, boolean schemaUnreadable) {

  /** The bytes of a chunk, without a copy. */
  byte[] payload() {
    return message.getData();
  }
}
