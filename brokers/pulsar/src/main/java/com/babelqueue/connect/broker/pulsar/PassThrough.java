package com.babelqueue.connect.broker.pulsar;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;

/**
 * The client's own settings that pass through to its own loader under a prefix: those that have no
 * setting of ours and break none of our promises, and no others, so that a mistyped one is noticed
 * (the loader ignores what it does not know) and no password travels outside a password setting.
 *
 * <p>Immutable; for any thread.
 */
public final class PassThrough {
  /** For {@code ClientBuilder.loadConf}. */
  public static final PassThrough CLIENT =
      new PassThrough(
          "pulsar.client.",
          Set.of(
              "operationTimeoutMs",
              "lookupTimeoutMs",
              "requestTimeoutMs",
              "readTimeoutMs",
              "connectionTimeoutMs",
              "statsIntervalSeconds",
              "numIoThreads",
              "numListenerThreads",
              "connectionsPerBroker",
              "connectionMaxIdleSeconds",
              "useTcpNoDelay",
              "tlsKeyFilePath",
              "tlsCertificateFilePath",
              "tlsTrustCertsFilePath",
              "tlsAllowInsecureConnection",
              "sslProvider",
              "autoCertRefreshSeconds",
              "concurrentLookupRequest",
              "maxLookupRequest",
              "maxLookupRedirects",
              "maxNumberOfRejectedRequestPerConnection",
              "keepAliveIntervalSeconds",
              "initialBackoffIntervalNanos",
              "maxBackoffIntervalNanos",
              "enableBusyWait",
              "listenerName",
              "memoryLimitBytes",
              "proxyServiceUrl",
              "proxyProtocol",
              "dnsLookupBindAddress",
              "dnsLookupBindPort",
              "description"));

  /** For {@code ConsumerBuilder.loadConf}. */
  public static final PassThrough CONSUMER =
      new PassThrough(
          "pulsar.consumer.",
          Set.of(
              "consumerName",
              "priorityLevel",
              "readCompacted",
              "patternAutoDiscoveryPeriod",
              "autoUpdatePartitions",
              "autoUpdatePartitionsIntervalSeconds",
              "replicateSubscriptionState",
              "maxPendingChunkedMessage",
              "expireTimeOfIncompleteChunkedMessageMillis"));

  /** For {@code ProducerBuilder.loadConf}. */
  public static final PassThrough PRODUCER =
      new PassThrough(
          "pulsar.producer.",
          Set.of(
              "compressionType",
              "hashingScheme",
              "messageRoutingMode",
              "batchingMaxMessages",
              "batchingPartitionSwitchFrequencyByPublishDelay",
              "autoUpdatePartitions",
              "autoUpdatePartitionsIntervalSeconds",
              "lazyStartPartitionedProducers",
              "initialSubscriptionName"));

  private final String prefix;
  private final Set<String> names;

  private PassThrough(String prefix, Set<String> names) {
    this.prefix = prefix;
    this.names = new TreeSet<>(names);
  }

  /** The prefix, with its dot. */
  public String prefix() {
    return prefix;
  }

  /** What to hand to the loader, without the prefix. */
  public Map<String, Object> of(AbstractConfig config) {
    Map<String, Object> passed = new TreeMap<>();
    config
        .originalsWithPrefix(prefix)
        .forEach((key, value) -> passed.put(key, String.valueOf(value).strip()));
    return passed;
  }

  /** The keys that were given and whose names behind the prefix begin so. */
  List<String> given(AbstractConfig config, String beginning) {
    return of(config).keySet().stream()
        .filter(name -> name.startsWith(beginning))
        .map(name -> prefix + name)
        .toList();
  }

  /**
   * Reports the keys that do not pass or that the loader does not take.
   *
   * @param problems takes the key at fault and a message
   */
  public void check(AbstractConfig config, BiConsumer<String, String> problems) {
    of(config)
        .forEach(
            (name, value) -> {
              String key = prefix + name;
              if (!names.contains(name)) {
                problems.accept(
                    key,
                    key + " is none of the client settings that pass: " + String.join(", ", names));
                return;
              }
              try {
                load(Map.of(name, value));
              } catch (RuntimeException e) {
                // The client's own text quotes the value.
                problems.accept(key, key + " is not a value that the client takes");
              }
            });
  }

  private void load(Map<String, Object> passed) {
    if (equals(CLIENT)) {
      PulsarClient.builder().loadConf(passed);
      return;
    }
    // A client that never connects, since only a client hands out the other builders.
    try (PulsarClient client = PulsarClient.builder().serviceUrl("pulsar://127.0.0.1:1").build()) {
      if (equals(PRODUCER)) {
        client.newProducer().loadConf(passed);
      } else {
        client.newConsumer().loadConf(passed);
      }
    } catch (PulsarClientException e) {
      throw new IllegalStateException("a client could not be made", e);
    }
  }
}
