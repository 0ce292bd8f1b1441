package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.redis.RedisFailures;
import com.babelqueue.connect.broker.redis.internal.BoundedConnection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Connection;
import redis.clients.jedis.exceptions.JedisException;

/** The list operations of all queues on one set of open connections. The set of queues is fixed. */
final class Session {
  private final OpenConnections open;
  private final Map<String, OpenQueue> queues = new HashMap<>();

  /**
   * @param unmoved gives each queue's elements that were read without being moved
   */
  Session(
      OpenConnections open,
      RedisSourceConfig config,
      RedisFailures failures,
      Function<String, Fence> fences,
      Function<String, UnmovedElements> unmoved) {
    this.open = open;
    for (QueueLists lists : config.lists()) {
      UnmovedElements ofQueue = unmoved.apply(lists.queue());
      Fence fence = fences.apply(lists.queue());
      BoundedConnection settling = open.settling(lists.queue());
      queues.put(
          lists.queue(),
          new OpenQueue(
              settling,
              new ProcessingList(settling, lists, fence, ofQueue, failures),
              new ListPull(lists, fence, config.maxPullBytes(), ofQueue, config.isLaravel())));
    }
  }

  private OpenQueue open(String queue) {
    OpenQueue open = queues.get(queue);
    if (open == null) {
      throw new IllegalStateException("internal error: queue " + queue + " is not open");
    }
    return open;
  }

  /**
   * See {@link ListPull#deliverFirst}. Runs on the queue's recovery thread, before the pull threads
   * start.
   */
  void deliverFirst(String queue, List<byte[]> elements) {
    open(queue).pull().deliverFirst(elements);
  }

  /** See {@link ListPull#hasLeft}. Call it only while nobody pulls from the queue. */
  boolean hasLeft(String queue) {
    return open(queue).pull().hasLeft();
  }

  /** See {@link ListPull#pull}. */
  List<byte[]> pull(String queue, int max, boolean waits)
      throws BrokerException, InterruptedException {
    try {
      BoundedConnection connection = open.lend(queue);
      List<byte[]> pulled = open(queue).pull().pull(connection, max, waits);
      open.giveBack(queue, connection);
      open.verifyMaster();
      return pulled;
    } catch (JedisException e) {
      throw open.failed("receiving from queue " + queue, e);
    }
  }

  /** See {@link ListPull#waiting}, for all queues together. */
  long waiting() {
    return queues.values().stream().mapToLong(queue -> queue.pull().waiting()).sum();
  }

  /** Returns a queue's processing list. Used by one thread at a time, like {@link #remove}. */
  ProcessingList processing(String queue) {
    return open(queue).processing();
  }

  /**
   * Removes elements from the processing lists of many queues, in one round trip if the lists are
   * on one server.
   *
   * @param removals by queue
   * @return for each element, in order, whether it was found
   */
  List<Boolean> remove(Map<String, List<UnacknowledgedElements.Removal>> removals)
      throws BrokerException {
    List<Boolean> found = new ArrayList<>();
    List<Supplier<@Nullable Object>> readers = new ArrayList<>();
    try {
      removals.forEach((queue, share) -> {
        Supplier<List<Boolean>> reader = open(queue).processing().remove(share);
        readers.add(() -> found.addAll(reader.get()));
      });
      // Flush, so that all nodes work in parallel.
      removals.keySet().forEach(queue -> open(queue).settling().getMany(0));
      Replies.read(readers);
    } catch (JedisException e) {
      throw open.failed("settling messages of queue " + String.join(", ", removals.keySet()), e);
    }
    open.verifyMaster();
    return found;
  }

  /**
   * The objects that serve one queue.
   *
   * @param settling the settling connection of the queue's node
   * @param processing the processing list on that connection
   */
  private record OpenQueue(Connection settling, ProcessingList processing, ListPull pull) {}
}
