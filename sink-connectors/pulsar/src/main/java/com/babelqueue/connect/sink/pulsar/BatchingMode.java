package com.babelqueue.connect.sink.pulsar;

/** Which messages of a topic travel in one batch, which is what Pulsar stores and delivers. */
enum BatchingMode {
  /** Consecutive messages, whatever their keys. */
  TOPIC,

  /** Messages with the same key, as key-shared subscriptions need. */
  KEY,

  /** No batching. */
  NONE
}
