/**
 * The code that relies on internals of Jedis; review it when upgrading Jedis. Start with {@link
 * com.babelqueue.connect.broker.redis.internal.BoundedConnection}.
 */
@NullMarked
package com.babelqueue.connect.broker.redis.internal;

import org.jspecify.annotations.NullMarked;
