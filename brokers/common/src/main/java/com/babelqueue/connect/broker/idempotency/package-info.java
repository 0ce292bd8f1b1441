/**
 * Deduplication of messages by id (IDM-1 to IDM-5). Begin with {@link
 * com.babelqueue.connect.broker.idempotency.Deduplicator}, which decides about each message; {@link
 * com.babelqueue.connect.broker.idempotency.IdempotencySettings} creates one with its store.
 */
@NullMarked
package com.babelqueue.connect.broker.idempotency;

import org.jspecify.annotations.NullMarked;
