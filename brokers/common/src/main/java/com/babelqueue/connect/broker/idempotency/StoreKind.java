package com.babelqueue.connect.broker.idempotency;

/** The store for the ids of delivered messages. */
enum StoreKind {
  NONE,
  /** Each task keeps the ids in memory while it runs. */
  MEMORY,
  /** Redis keeps the ids for all tasks that share the namespace. */
  REDIS
}
