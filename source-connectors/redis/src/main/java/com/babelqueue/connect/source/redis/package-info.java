/**
 * The source connector for Redis lists and streams. Begin with {@link
 * com.babelqueue.connect.source.redis.RedisSourceConnector}; {@link
 * com.babelqueue.connect.source.redis.RedisSourceConfig} defines the settings. {@code ListReceiver}
 * implements the reliable list pattern (RED-2 to RED-4): {@code ListPull} moves elements from a
 * queue into the task's processing list, {@code ProcessingList} removes them, and {@code
 * UnacknowledgedElements} tracks the unsettled elements. {@code StreamReceiver} reads streams:
 * {@code StreamPull} is a consumer of a group, and {@code ReceivedEntries} tracks the entries in
 * flight.
 */
@NullMarked
package com.babelqueue.connect.source.redis;

import org.jspecify.annotations.NullMarked;
