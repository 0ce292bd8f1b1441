package com.babelqueue.connect.broker.validation;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.ConnectionKeys;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.rules.SourceTopics;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigValue;

/**
 * Tells the command line whether {@code kafka.bootstrap.servers} is another cluster than the one
 * that Connect uses for the connector. The worker compares them, since it has the connector's
 * secrets and network. Stateless.
 */
public final class ClusterCheck {
  /**
   * No setting: the id of the worker's cluster, which a plugin cannot see. Releases up to 1.3.0
   * ignore it.
   */
  public static final String WORKER_KEY = "cli.check.cluster";

  /** No setting: a validation's result has this key if the clusters differ. */
  public static final String MISMATCH_KEY = "cli.check.cluster.mismatch";

  private static final String SERVERS = "bootstrap.servers";

  private ClusterCheck() {}

  /** Adds nothing unless the command line asks, and both ids can be read in time. */
  static void addTo(Config result, AbstractConfig parsed) {
    if (!parsed.originals().containsKey(WORKER_KEY) || !new KafkaSettings(parsed).isPresent()) {
      return;
    }
    // The command line's wait also covers the broker's check.
    Duration limit = ConnectionKeys.validateTimeout(parsed).dividedBy(2);
    AtomicBoolean differ = new AtomicBoolean();
    ConnectionCheck.run(
        () -> {
          String used = clusterOfConnect(parsed, limit);
          String named = idOf(new KafkaSettings(parsed), limit);
          differ.set(!used.isEmpty() && !named.isEmpty() && !used.equals(named));
        },
        KafkaSettings.BOOTSTRAP_SERVERS,
        limit);
    if (differ.get()) {
      result.configValues().add(new ConfigValue(MISMATCH_KEY));
    }
  }

  private static String clusterOfConnect(AbstractConfig parsed, Duration limit)
      throws BrokerException, InterruptedException {
    boolean source = parsed.values().containsKey(SourceTopics.TARGET);
    Map<String, Object> overrides =
        parsed.originalsWithPrefix(source ? "producer.override." : "consumer.override.");
    Object address = overrides.get(SERVERS);
    return address == null
        ? String.valueOf(parsed.originals().get(WORKER_KEY))
        : idOf(KafkaSettings.of(address.toString(), overrides), limit);
  }

  private static String idOf(KafkaSettings cluster, Duration limit)
      throws BrokerException, InterruptedException {
    // Validations run in parallel, and Kafka's clients register their id over JMX.
    try (KafkaAdmin kafka =
        KafkaAdmin.open(cluster, "babelqueue-check-" + UUID.randomUUID(), limit)) {
      return kafka.clusterId();
    }
  }
}
