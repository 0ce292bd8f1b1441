/**
 * What the Redis source and sink share. Begin with {@link
 * com.babelqueue.connect.broker.redis.RedisSettings}; {@link
 * com.babelqueue.connect.broker.redis.RedisConnections} finds the node that holds a key and opens
 * connections to it, {@link com.babelqueue.connect.broker.redis.RedisExpiringKeys} stores keys for
 * connectors of any broker, {@link com.babelqueue.connect.broker.redis.RedisFrame} splits a list
 * element into body and headers, {@link com.babelqueue.connect.broker.redis.RedisBinding} maps the
 * envelope contract to Redis, and {@link com.babelqueue.connect.broker.redis.RedisFailures}
 * classifies failures.
 */
@NullMarked
package com.babelqueue.connect.broker.redis;

import org.jspecify.annotations.NullMarked;
