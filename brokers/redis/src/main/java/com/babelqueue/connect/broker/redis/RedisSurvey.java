package com.babelqueue.connect.broker.redis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.redis.internal.BoundedConnection;
import com.babelqueue.connect.broker.survey.QueueFacts;
import com.babelqueue.connect.broker.survey.QueueFacts.Member;
import com.babelqueue.connect.broker.survey.QueueFacts.State;
import com.babelqueue.connect.broker.survey.QueueFacts.Subscription;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.config.EnumSetting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.resps.StreamGroupInfo;

/**
 * Looks up the state of lists and streams for a connector's {@link QueueSurvey}. Redis does not
 * track a list's consumers. For one thread.
 */
public final class RedisSurvey {
  /**
   * The most keys to scan on a node when suggesting queue names, since a server may have millions.
   */
  public static final long MAX_SCANNED_KEYS = 100_000;

  /**
   * How recently a consumer must have been seen to count as running. Redis also lists disconnected
   * consumers.
   */
  private static final Duration ACTIVE = Duration.ofMinutes(1);

  private static final int MAX_MEMBERS = 10;

  /**
   * Matches the dummy consumer whose name stores a random tag, by which a source detects a
   * recreated stream.
   */
  public static final Pattern TAG = Pattern.compile(".+-\\d+@[0-9a-f]+", Pattern.DOTALL);

  private final RedisConnections connections;
  private final RedisQueueType type;
  private final QueueSurvey survey;

  public RedisSurvey(RedisSettings settings, String clientName, QueueSurvey survey) {
    this.connections = new RedisConnections(settings, clientName + "-validation");
    this.type = settings.queueType();
    this.survey = survey;
  }

  /**
   * Adds the queues to the survey, and suggests similar names for missing queues.
   *
   * @param ofSource adds source-specific facts, before each group's consumers are counted
   */
  public void describe(List<String> names, BiConsumer<Jedis, QueueFacts> ofSource)
      throws BrokerException {
    for (List<String> ofNode : connections.byNode(names)) {
      try (BoundedConnection connection = connections.open(ofNode.get(0), Duration.ZERO)) {
        Jedis redis = new Jedis(connection);
        for (String name : ofNode) {
          QueueFacts queue = new QueueFacts(name, null);
          queue.kind = EnumSetting.text(type);
          if (type == RedisQueueType.LIST) {
            survey.attempt("message counts (needs +llen on a list)", () -> list(redis, queue));
          } else {
            survey.attempt(
                "a stream's length (needs +xlen)", () -> queue.entries = redis.xlen(name));
            survey.attempt("a stream's groups (needs +xinfo)", () -> groups(redis, queue));
          }
          ofSource.accept(redis, queue);
          queue.knownSubscriptions().forEach(RedisSurvey::count);
          survey.add(queue);
        }
      }
    }
    survey.suggest("+scan", () -> connections.queues("*", type, MAX_SCANNED_KEYS));
  }

  /** Describes a list. Redis deletes empty lists, so a missing list may simply be empty. */
  private static void list(Jedis redis, QueueFacts list) {
    long length = redis.llen(list.name);
    list.state = length > 0 ? State.EXISTS : State.MISSING;
    list.waiting = length > 0 ? length : null;
  }

  private static void groups(Jedis redis, QueueFacts stream) {
    List<Subscription> groups = new ArrayList<>();
    try {
      for (StreamGroupInfo info : redis.xinfoGroups(stream.name)) {
        Subscription group = new Subscription(info.getName());
        group.waiting = info.getGroupInfo().get("lag") instanceof Long lag ? lag : null;
        group.members =
            redis.xinfoConsumers2(stream.name, group.name).stream()
                .filter(consumer -> !TAG.matcher(consumer.getName()).matches())
                .map(consumer ->
                    new Member(
                        consumer.getName(),
                        consumer.getIdle(),
                        consumer.getIdle() < ACTIVE.toMillis()))
                .sorted(Comparator.comparingLong(Member::lastSeenMs))
                .toList();
        groups.add(group);
      }
      stream.state = State.EXISTS;
    } catch (JedisDataException e) {
      if (!RedisFailures.text(e).startsWith("ERR no such key")) {
        throw e;
      }
      stream.state = State.CREATED;
      stream.entries = null;
    }
    stream.subscriptions = groups;
  }

  private static void count(Subscription group) {
    if (group.members != null) {
      group.consumers = (int) group.members.stream().filter(Member::running).count();
      group.members =
          group.members.stream()
              .sorted(Comparator.comparingLong(Member::lastSeenMs))
              .limit(MAX_MEMBERS)
              .toList();
    }
  }
}
