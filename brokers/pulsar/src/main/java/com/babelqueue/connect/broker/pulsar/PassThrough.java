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
 * The client settings under one prefix that are passed to Pulsar's {@code loadConf}. A setting is
 * allowed only if it cannot break a delivery guarantee. The allow-list catches typos, which {@code
 * loadConf} would ignore, and keeps passwords out of unmasked settings.
 *
 * <p>Immutable and thread-safe.
 */
public final class PassThrough {
  /** The settings for {@code ClientBuilder.loadConf}. */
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

  /** The settings for {@code ConsumerBuilder.loadConf}. */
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

  /** The settings for {@code ProducerBuilder.loadConf}. */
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

  /** Returns the prefix, with its trailing dot. */
  public String prefix() {
    return prefix;
  }

  /** Returns the settings to pass to {@code loadConf}, without the prefix. */
  public Map<String, Object> of(AbstractConfig config) {
    Map<String, Object> passed = new TreeMap<>();
    config
        .originalsWithPrefix(prefix)
        .forEach((key, value) -> passed.put(key, String.valueOf(value).strip()));
    return passed;
  }

  /** Returns the configured keys whose name after the prefix starts with {@code beginning}. */
  List<String> given(AbstractConfig config, String beginning) {
    return of(config).keySet().stream()
        .filter(name -> name.startsWith(beginning))
        .map(name -> prefix + name)
        .toList();
  }

  /**
   * Reports the keys that are not allowed, or whose value the client refuses.
   *
   * @param problems receives the key at fault and a message
   */
  public void check(AbstractConfig config, BiConsumer<String, String> problems) {
    of(config)
        .forEach((name, value) -> {
          String key = prefix + name;
          if (!names.contains(name)) {
            problems.accept(
                key,
                key
                    + " is not a supported client setting; use one of: "
                    + String.join(", ", names));
            return;
          }
          try {
            load(Map.of(name, value));
          } catch (RuntimeException e) {
            // The exception's message is omitted because it quotes the value.
            problems.accept(key, key + " has a value that Pulsar's client does not accept");
          }
        });
  }

  private void load(Map<String, Object> passed) {
    if (equals(CLIENT)) {
      PulsarClient.builder().loadConf(passed);
      return;
    }
    // Only a client can create producer and consumer builders. This temporary client never
    // connects.
    try (PulsarClient client = PulsarClient.builder().serviceUrl("pulsar://127.0.0.1:1").build()) {
      if (equals(PRODUCER)) {
        client.newProducer().loadConf(passed);
      } else {
        client.newConsumer().loadConf(passed);
      }
    } catch (PulsarClientException e) {
      throw new IllegalStateException(
          "a Pulsar client for validating the settings could not be created", e);
    }
  }
}
