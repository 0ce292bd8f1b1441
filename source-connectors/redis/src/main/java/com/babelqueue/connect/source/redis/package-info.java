/**
 * The source connector for Redis lists and streams. Begin with {@link
 * com.babelqueue.connect.source.redis.RedisSourceConnector}, the class a connector JSON names;
 * {@link com.babelqueue.connect.source.redis.RedisSourceConfig} holds its keys. {@code
 * ListReceiver} reads and settles by the reliable list of the contract (RED-2 to RED-4): {@code
 * ListPull} moves elements from a queue into the task's processing list, {@code ProcessingList}
 * takes them out of it again, and {@code UnacknowledgedElements} tracks the unsettled ones. {@code
 * StreamReceiver} reads streams: {@code StreamPull} is a consumer of a group, and {@code
 * ReceivedEntries} tracks the entries in flight.
 */
@NullMarked
package com.babelqueue.connect.source.redis;

import org.jspecify.annotations.NullMarked;
