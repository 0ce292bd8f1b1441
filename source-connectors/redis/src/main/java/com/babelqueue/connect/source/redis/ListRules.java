package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.redis.LaravelQueue;
import com.babelqueue.connect.broker.redis.ListEnd;
import com.babelqueue.connect.broker.redis.RedisMode;
import com.babelqueue.connect.broker.redis.ServerRules;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.settings.PluginFindings;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import redis.clients.jedis.Connection;

/**
 * Validates the names of lists: two readers never share a processing list, no list is both read and
 * written, and a cluster keeps a queue's lists on one node. Stateless.
 */
final class ListRules {

  private static final String PROCESSING_END = ":processing:${connector}-${reader}";
  private static final String DEAD_LETTER_END = ".dlq";

  private ListRules() {}

  /**
   * @param problems takes the key at fault and a message
   */
  static void check(RedisSourceConfig config, BiConsumer<String, String> problems) {
    List<QueueLists> all = config.lists();
    Set<String> queues = new HashSet<>(config.queues());
    Set<String> processing = new HashSet<>();
    for (QueueLists lists : all) {
      if (!processing.add(lists.processing()) || queues.contains(lists.processing())) {
        problems.accept(
            RedisSourceConfig.PROCESSING_LIST.key(),
            "Every queue needs a processing list of its own; put "
                + ListTemplate.QUEUE
                + " into the name");
        return;
      }
    }
    String template = RedisSourceConfig.PROCESSING_LIST.of(config);
    if (config.hasSeveralReaders() && !template.contains(ListTemplate.READER)) {
      problems.accept(
          RedisSourceConfig.PROCESSING_LIST.key(),
          "If several tasks read a queue, the processing list's name must contain "
              + ListTemplate.READER);
    }
    for (QueueLists lists : all) {
      if (queues.contains(lists.deadLetter()) || processing.contains(lists.deadLetter())) {
        problems.accept(
            RedisSourceConfig.DEAD_LETTER_LIST.key(),
            "List "
                + lists.deadLetter()
                + " is read by this connector, so dead letters would be read again; choose another list");
        return;
      }
    }
    if (config.readsStreams() && config.isLaravel()) {
      problems.accept(
          LaravelQueue.SETTING, "must be false for streams: Laravel's queues are lists");
    }
    if (config.isLaravel() && ListEnd.PUSH.of(config) == ListEnd.LEFT) {
      problems.accept(
          ListEnd.PUSH.key(), "must be set to right for Laravel, which pushes with RPUSH");
    }
    if (config.redis().mode() == RedisMode.CLUSTER) {
      checkSlots(all, config, problems);
      if (config.isLaravel()) {
        all.stream()
            .flatMap(lists -> LaravelQueue.problemOnCluster(lists.queue()).stream())
            .findFirst()
            .ifPresent(problem -> problems.accept(RedisSourceConfig.QUEUES.key(), problem));
      }
    }
  }

  /**
   * Checks that a queue's lists share a hash slot if the server is sharded behind a single address.
   *
   * @throws BrokerException if the slots would make receiving impossible
   * @throws redis.clients.jedis.exceptions.JedisException if the connection is lost
   */
  static void probeSlots(Connection connection, RedisSourceConfig config, List<QueueLists> some)
      throws BrokerException {
    if (config.isLaravel()) {
      Optional<String> problem =
          some.stream()
              .map(QueueLists::queue)
              .filter(queue -> LaravelQueue.problemOnCluster(queue).isPresent())
              .findFirst()
              .flatMap(queue -> LaravelQueue.problemOnServer(connection, queue));
      if (problem.isPresent()) {
        throw BrokerException.unusable(RedisSourceConfig.QUEUES.key(), problem.get(), null);
      }
    }
    if (config.rejects()) {
      // Only a warning, since the connector works until it rejects a message.
      keptApart(connection, some, QueueLists::deadLetter)
          .ifPresent(lists ->
              PluginFindings.report(
                  config,
                  Finding.warning(
                      RedisSourceConfig.DEAD_LETTER_LIST.key(),
                      RedisSourceConfig.DEAD_LETTER_LIST
                          + ": rejecting a message will fail the task. "
                          + apart(lists, lists.deadLetter(), DEAD_LETTER_END),
                      "")));
    }
    Optional<QueueLists> apart =
        config.readsStreams()
            ? Optional.empty()
            : keptApart(connection, some, QueueLists::processing);
    if (apart.isPresent()) {
      throw BrokerException.unusable(
          RedisSourceConfig.PROCESSING_LIST.key(),
          "The server is sharded. " + apart(apart.get(), apart.get().processing(), PROCESSING_END),
          null);
    }
  }

  private static Optional<QueueLists> keptApart(
      Connection connection, List<QueueLists> some, Function<QueueLists, String> other) {
    return some.stream()
        .filter(lists -> !lists.sharesSlot(other.apply(lists)))
        .findFirst()
        .filter(lists -> ServerRules.keepsApart(connection, lists.queue(), other.apply(lists)));
  }

  private static void checkSlots(
      List<QueueLists> all, RedisSourceConfig config, BiConsumer<String, String> problems) {
    all.stream()
        .filter(lists -> !config.readsStreams() && !lists.sharesSlot(lists.processing()))
        .findFirst()
        .ifPresent(lists ->
            problems.accept(
                RedisSourceConfig.PROCESSING_LIST.key(),
                apart(lists, lists.processing(), PROCESSING_END)));
    all.stream()
        .filter(lists -> config.rejects() && !lists.sharesSlot(lists.deadLetter()))
        .findFirst()
        .ifPresent(lists ->
            problems.accept(
                RedisSourceConfig.DEAD_LETTER_LIST.key(),
                apart(lists, lists.deadLetter(), DEAD_LETTER_END)));
  }

  private static String apart(QueueLists lists, String other, String rest) {
    return "A cluster moves elements only between lists of one hash slot, and queue "
        + lists.queue()
        + " and list "
        + other
        + " are in different slots. Put a hash tag around the queue's name: {"
        + ListTemplate.QUEUE
        + "}"
        + rest;
  }
}
