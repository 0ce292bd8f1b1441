package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.pulsar.PulsarClients;
import com.babelqueue.connect.broker.pulsar.internal.ReceiverQueues;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.SourceConfig;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.client.api.PulsarClient;
import org.jspecify.annotations.Nullable;

/**
 * Checks which of the configured topics exist, and keeps polling for the missing topics. Not
 * thread-safe.
 */
final class ListedTopics {
  enum Missing {
    FAIL,
    AWAIT,
    CREATE
  }

  static final Setting<Missing> MISSING =
      Setting.oneOf("pulsar.missing.topics", Missing.FAIL)
          .medium(
              "Missing topics",
              "What happens when a topic in pulsar.topics does not exist. fail makes"
                  + " validation fail. await reads the other topics, and adds the missing topic"
                  + " once it exists. With create, the topic is created if the cluster allows"
                  + " auto-creation.");

  static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

  private static final EscapingLogger LOG = EscapingLogger.of(ListedTopics.class);

  private final PulsarSourceConfig config;
  private final PulsarClients clients;
  private final PulsarClient client;

  /** The latest lookup of each topic that was not found yet. */
  private final Map<String, CompletableFuture<List<String>>> awaited = new LinkedHashMap<>();

  /** The ticker value of the last poll; null before the first {@link #appeared}. */
  private @Nullable Long askedAt;

  ListedTopics(PulsarSourceConfig config, PulsarClients clients, PulsarClient client) {
    this.config = config;
    this.clients = clients;
    this.client = client;
  }

  /**
   * Looks up all topics in parallel.
   *
   * @param mayCreate false for a validation, which changes nothing
   * @return the existing topics, each with its number of partitions; 0 if not partitioned
   * @throws BrokerException naming the setting at fault if a topic is missing, or the in-flight
   *     limit is too low for so many partitions
   */
  Map<String, Integer> find(Duration limit, boolean mayCreate) throws BrokerException {
    Missing missing = MISSING.of(config);
    boolean creates = mayCreate && missing == Missing.CREATE;
    config
        .queues()
        .forEach(topic -> awaited.put(topic, client.getPartitionsForTopic(topic, creates)));
    Map<String, Integer> found = collectFound(limit, missing == Missing.FAIL || creates);
    requireCapacity(found.values());
    return found;
  }

  /**
   * Moves the topics that exist from {@link #awaited} to the result. Throws on a missing permission
   * or an unavailable cluster.
   *
   * @param limit zero to use only completed lookups
   */
  private Map<String, Integer> collectFound(Duration limit, boolean mustExist)
      throws BrokerException {
    Map<String, Integer> found = new LinkedHashMap<>();
    for (Map.Entry<String, CompletableFuture<List<String>>> topic : awaited.entrySet()) {
      try {
        if (!limit.isZero() || topic.getValue().isDone()) {
          found.put(
              topic.getKey(),
              partitions(
                  clients.await(topic.getValue(), limit, "looking up topic " + topic.getKey())));
        }
      } catch (BrokerException e) {
        if (mustExist || !config.queuesSetting().equals(e.setting())) {
          throw e;
        }
      }
    }
    awaited.keySet().removeAll(found.keySet());
    return found;
  }

  private void requireCapacity(Collection<Integer> partitions) throws BrokerException {
    int least = partitions.stream().mapToInt(ReceiverQueues::least).sum();
    if (SourceConfig.MAX_IN_FLIGHT_MESSAGES.of(config) < least) {
      throw BrokerException.misconfigured(
          SourceConfig.MAX_IN_FLIGHT_MESSAGES.key(),
          "must be at least "
              + least
              + ", since the topics have "
              + partitions.stream().mapToInt(Integer::intValue).sum()
              + " partitions",
          null);
    }
  }

  /** Returns the topics found since the last call, with their partition counts. Never waits. */
  Map<String, Integer> appeared(long now) throws BrokerException {
    if (awaited.isEmpty() || (askedAt != null && now - askedAt < POLL_INTERVAL.toNanos())) {
      return Map.of();
    }
    if (askedAt == null) {
      LOG.warn(
          "Topics {} do not exist; the task starts reading them once they are created",
          awaited.keySet());
    }
    askedAt = now;
    Map<String, Integer> found = collectFound(Duration.ZERO, false);
    found
        .keySet()
        .forEach(topic -> LOG.info("Topic {} now exists, and the task starts reading it", topic));
    awaited.replaceAll((topic, lookup) ->
        lookup.isCompletedExceptionally() ? client.getPartitionsForTopic(topic, false) : lookup);
    return found;
  }

  private static int partitions(List<String> names) {
    return names.size() == 1 && !names.get(0).contains("-partition-") ? 0 : names.size();
  }
}
