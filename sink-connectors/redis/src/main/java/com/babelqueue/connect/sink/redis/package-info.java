/**
 * The sink connector for Redis lists and streams. Begin with {@link
 * com.babelqueue.connect.sink.redis.RedisSinkConnector}; {@link
 * com.babelqueue.connect.sink.redis.RedisSinkConfig} holds its settings. {@code ListSender} pushes
 * each batch from the engine, usually in one round trip, and {@code ListPush} holds one list's
 * messages.
 */
@NullMarked
package com.babelqueue.connect.sink.redis;

import org.jspecify.annotations.NullMarked;
