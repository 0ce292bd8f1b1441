package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.redis.RedisFailures;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;
import redis.clients.jedis.exceptions.JedisException;

/** The lists of all queues over the connections that are open. Does not change once made. */
final class Session {
  private final OpenConnections open;
  private final Map<String, OpenQueue> queues = new HashMap<>();

  /**
   * @param unmoved by queue
   */
  Session(
      OpenConnections open,
      RedisSourceConfig config,
      RedisFailures failures,
      Function<String, UnmovedElements> unmoved) {
    this.open = open;
    for (QueueLists lists : config.lists()) {
      UnmovedElements ofQueue = unmoved.apply(lists.queue());
      Connection settling = open.settling(lists.queue());
      queues.put(
          lists.queue(),
          new OpenQueue(
              settling,
              new ProcessingList(settling, lists, ofQueue, failures),
              new ListPull(lists, config.maxPullBytes(), ofQueue, config.isLaravel())));
    }
  }

  private OpenQueue open(String queue) {
    OpenQueue open = queues.get(queue);
    if (open == null) {
      throw new IllegalStateException("queue " + queue + " is not open");
    }
    return open;
  }

  /** See {@link ListPull#giveOutFirst}. Engine's thread, before there are pull threads. */
  void giveOutFirst(String queue, List<byte[]> elements) {
    open(queue).pull().giveOutFirst(elements);
  }

  /** See {@link ListPull#hasLeft}. While nobody pulls from the queue. */
  boolean hasLeft(String queue) {
    return open(queue).pull().hasLeft();
  }

  /** See {@link ListPull#pull}. */
  List<byte[]> pull(String queue, int max, boolean waits)
      throws BrokerException, InterruptedException {
    try {
      Connection connection = open.lend(queue);
      List<byte[]> pulled = open(queue).pull().pull(connection, max, waits);
      open.giveBack(queue, connection);
      return pulled;
    } catch (JedisException e) {
      throw open.failed("receiving from queue " + queue, e);
    }
  }

  /** See {@link ListPull#waiting}, for all queues together. */
  long waiting() {
    return queues.values().stream().mapToLong(queue -> queue.pull().waiting()).sum();
  }

  /** What settles messages of a queue. Used by one thread at a time, like {@link #remove}. */
  ProcessingList processing(String queue) {
    return open(queue).processing();
  }

  /**
   * Removes elements from the processing lists of many queues, in one round trip if they are on one
   * server.
   *
   * @param removals by queue
   * @return for each of them whether it was there, in their order
   */
  List<Boolean> remove(Map<String, List<UnacknowledgedElements.Removal>> removals)
      throws BrokerException {
    Map<Connection, Pipeline> pipelines = new LinkedHashMap<>();
    Map<String, List<Response<Long>>> answers = new LinkedHashMap<>();
    try {
      for (Map.Entry<String, List<UnacknowledgedElements.Removal>> share : removals.entrySet()) {
        OpenQueue queue = open(share.getKey());
        Pipeline pipeline = pipelines.computeIfAbsent(queue.settling(), Pipeline::new);
        answers.put(share.getKey(), queue.processing().remove(share.getValue(), pipeline));
      }
      pipelines.values().forEach(Pipeline::sync);
    } catch (JedisException e) {
      throw open.failed("settling messages", e);
    }
    List<Boolean> found = new ArrayList<>();
    for (Map.Entry<String, List<Response<Long>>> answer : answers.entrySet()) {
      try {
        answer.getValue().forEach(one -> found.add(one.get() > 0));
      } catch (JedisException e) {
        throw open.failed("settling messages of queue " + answer.getKey(), e);
      }
    }
    return found;
  }

  /**
   * What serves one queue.
   *
   * @param settling in a cluster the queue's own, else that of all
   * @param processing the processing list over it
   */
  private record OpenQueue(Connection settling, ProcessingList processing, ListPull pull) {}
}
