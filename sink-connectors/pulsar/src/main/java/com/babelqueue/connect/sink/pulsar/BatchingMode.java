package com.babelqueue.connect.sink.pulsar;

/** How a topic's messages are grouped into batches. Pulsar stores and delivers whole batches. */
enum BatchingMode {
  /** Consecutive messages, whatever their keys. */
  TOPIC,

  /** Messages with the same key, as key-shared subscriptions need. */
  KEY,

  NONE
}
