package com.babelqueue.connect.source.pulsar;

import org.apache.pulsar.client.api.Message;

/**
 * A message and where it came from.
 *
 * @param source see {@link AckHandle#source}
 */
record Taken(String source, Message<byte[]> message) {

  /** The bytes of a chunk, without a copy. */
  byte[] payload() {
    return message.getData();
  }
}
