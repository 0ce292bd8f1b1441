package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.client.ParallelCalls;
import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.redis.RedisConnections;
import com.babelqueue.connect.broker.redis.RedisFailures;
import com.babelqueue.connect.broker.redis.RedisSettings;
import com.babelqueue.connect.broker.redis.RedisSurvey;
import com.babelqueue.connect.broker.redis.ServerRules;
import com.babelqueue.connect.broker.redis.internal.BoundedConnection;
import com.babelqueue.connect.broker.survey.QueueFacts.Member;
import com.babelqueue.connect.broker.survey.QueueFacts.Subscription;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.source.BridgeSourceConnector;
import com.babelqueue.connect.source.DepthCheck;
import com.babelqueue.connect.source.NamedQueues;
import com.babelqueue.connect.source.QueueListing;
import com.babelqueue.connect.source.SourceConfig;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.resps.StreamGroupInfo;

/**
 * Moves messages from Redis lists and streams into Kafka topics, at least once and in each queue's
 * order.
 */
public final class RedisSourceConnector extends BridgeSourceConnector {
  /**
   * How many queues to validate per connection. The connections work in parallel, so a thousand
   * queues take the time of about fifty round trips.
   */
  private static final int QUEUES_PER_CONNECTION = 25;

  /** The most members of a group whose owner key is looked up. */
  private static final int MAX_TASKS = 10;

  @Override
  public ConfigDef config() {
    return RedisSourceConfig.CONFIG_DEF;
  }

  @Override
  public Class<? extends Task> taskClass() {
    return RedisSourceTask.class;
  }

  @Override
  protected SourceConfig configure(Map<String, String> props) {
    return new RedisSourceConfig(props);
  }

  @Override
  protected void crossCheck(SourceConfig parsed, ConfigErrors problems) {
    RedisSourceConfig config = (RedisSourceConfig) parsed;
    config.redis().check(problems::add);
    ListRules.check(config, problems::add);
    if (!config.readsStreams()) {
      new FrameworkLists(config).checkSettings();
    }
  }

  @Override
  protected void tryConnection(SourceConfig parsed) throws BrokerException {
    RedisSourceConfig config = (RedisSourceConfig) parsed;
    RedisConnections connections =
        new RedisConnections(config.redis(), config.clientName() + "-validation");
    List<QueueLists> all = config.lists();
    // In a cluster each queue may be on another node.
    int share = connections.reachesAllKeys() ? QUEUES_PER_CONNECTION : 1;
    List<List<QueueLists>> shares = new ArrayList<>();
    for (int from = 0; from < all.size(); from += share) {
      shares.add(all.subList(from, Math.min(from + share, all.size())));
    }
    ParallelCalls.ask(
        shares,
        "redis-validation",
        some -> {
          try (BoundedConnection connection =
              connections.open(some.get(0).queue(), Duration.ZERO)) {
            for (QueueLists lists : some) {
              if (config.readsStreams()) {
                requirePermissions(connection, connections.failures(), config, lists);
                continue;
              }
              ProcessingList processing =
                  new ProcessingList(
                      connection,
                      lists,
                      new Fence(config, lists, Instant.EPOCH, Clock.systemUTC()),
                      new UnmovedElements(),
                      connections.failures());
              processing.requireLists(config.rejects());
              processing.requirePermissions();
            }
            if (connections.reachesAllKeys()) {
              ListRules.probeSlots(connection, config, some);
            }
            if (some.contains(all.get(0))) {
              ServerRules.warnOfEvictedQueues(connection, config);
            }
          } catch (JedisException e) {
            throw connections
                .failures()
                .inUse("checking the server's rules", RedisSourceConfig.QUEUES.key(), e);
          }
          return some;
        });
  }

  /**
   * Checks the permissions for a stream. An error about the id or a missing stream shows that the
   * command is allowed.
   */
  private static void requirePermissions(
      Connection connection, RedisFailures failures, RedisSourceConfig config, QueueLists keys)
      throws BrokerException {
    for (CommandArguments command :
        config.streamCommands(keys).harmless(config.rejects(), config.deletesEntries())) {
      try {
        connection.executeCommand(command);
      } catch (JedisException e) {
        BrokerException judged =
            failures.ofKey(
                connection,
                keys.queue(),
                "checking stream " + keys.queue(),
                RedisSourceConfig.QUEUES.key(),
                e);
        if (!judged.isRetriable() || !(e instanceof JedisDataException)) {
          throw judged;
        }
      }
    }
  }

  @Override
  protected QueueListing listing() {
    return new RedisQueueListing();
  }

  @Override
  protected String addressSetting() {
    return RedisSettings.URI;
  }

  @Override
  protected String addressSetting(SourceConfig parsed) {
    return ((RedisSourceConfig) parsed).redis().addressKey();
  }

  @Override
  protected Map<String, Long> depths(SourceConfig parsed, Map<String, Integer> consumers)
      throws BrokerException {
    RedisSourceConfig config = (RedisSourceConfig) parsed;
    Map<String, Long> depths = new HashMap<>();
    forEachQueue(
        config,
        "babelqueue-depth",
        "counting messages",
        (redis, queue) -> {
          if (!config.readsStreams()) {
            depths.put(queue, redis.llen(queue));
            return;
          }
          try {
            for (StreamGroupInfo group : redis.xinfoGroups(queue)) {
              if (group.getName().equals(config.streamGroup())) {
                if (group.getGroupInfo().get("lag") instanceof Long lag) {
                  depths.put(queue, lag);
                }
                countConsumers(config, redis, queue).ifPresent(all -> consumers.put(queue, all));
              }
            }
          } catch (JedisDataException e) {
            if (!StreamOrigin.isGone(e) || !NamedQueues.isMatch(config, queue)) {
              throw e;
            }
            depths.put(queue, 0L);
          }
        });
    return depths;
  }

  /**
   * Counts the group's active consumers; empty if Redis refuses. It also lists consumers that have
   * gone, and the connector's own can be idle, so each task counts once whenever others are active.
   */
  private static OptionalInt countConsumers(RedisSourceConfig config, Jedis redis, String stream) {
    Pattern own = Pattern.compile(Pattern.quote(config.connectorName()) + "-\\d+");
    try {
      long others =
          redis.xinfoConsumers2(stream, config.streamGroup()).stream()
              .filter(consumer -> consumer.getIdle() < DepthCheck.CONSUMER_PERIOD.toMillis())
              .filter(consumer -> !own.matcher(consumer.getName()).matches())
              .filter(consumer -> !RedisSurvey.TAG.matcher(consumer.getName()).matches())
              .count();
      return OptionalInt.of(others == 0 ? 0 : (int) others + config.readerOf(stream).count());
    } catch (JedisDataException e) {
      return OptionalInt.empty();
    }
  }

  private static void forEachQueue(
      RedisSourceConfig config, String client, String doing, BiConsumer<Jedis, String> ask)
      throws BrokerException {
    RedisConnections connections = new RedisConnections(config.redis(), client);
    for (List<String> ofNode : connections.byNode(config.queues())) {
      try (BoundedConnection connection = connections.open(ofNode.get(0), Duration.ZERO)) {
        ofNode.forEach(queue -> ask.accept(new Jedis(connection), queue));
      } catch (JedisException e) {
        throw connections.failures().inUse(doing, RedisSourceConfig.QUEUES.key(), e);
      }
    }
  }

  @Override
  protected void describeQueues(SourceConfig parsed, QueueSurvey survey) throws BrokerException {
    RedisSourceConfig config = (RedisSourceConfig) parsed;
    new RedisSurvey(config.redis(), config.clientName(), survey)
        .describe(
            config.queues(),
            (redis, queue) -> {
              if (queue.subscriptions != null) {
                queue.knownSubscriptions().forEach(group -> findTasks(redis, queue.name, group));
                queue.subscribe(
                    config.streamGroup(), config.streamStart().equals("0") ? "first" : "next");
              }
            });
  }

  /**
   * Identifies the group members that are source tasks, of any Connect cluster, by their owner
   * keys. The keys also show within seconds that a task has ended, and reveal a task that has
   * received no entry yet.
   */
  private static void findTasks(Jedis redis, String stream, Subscription group) {
    Map<String, Member> members = new LinkedHashMap<>();
    Objects.requireNonNull(group.members).forEach(member -> members.put(member.name(), member));
    List<String> candidates =
        Stream.concat(members.keySet().stream(), Stream.of(group.name + "-0"))
            .filter(name -> name.matches("(?s).+-\\d+"))
            .distinct()
            .limit(MAX_TASKS)
            .toList();
    try {
      for (String name : candidates) {
        String owner = redis.get(RedisSourceConfig.ownerKey(stream, name, group.name));
        Fence.silence(owner, Clock.systemUTC())
            .ifPresent(silence -> {
              Member known = members.get(name);
              long seen = known == null ? silence : Math.min(silence, known.lastSeenMs());
              members.put(name, new Member(name, seen, seen < Fence.MAX_HEARTBEAT_GAP_MILLIS));
              group.ofSource = true;
            });
      }
    } catch (JedisDataException e) {
      // Ignored: fencing is optional, so the user may lack permission to read owner keys.
    }
    group.members = List.copyOf(members.values());
  }
}
