package com.babelqueue.connect.broker.validation;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConnectionKeys;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.questions.CheckKey;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.Config;

/**
 * Tells the command line whether {@code kafka.bootstrap.servers} names a different cluster than
 * Connect uses for the connector. The comparison runs on the worker, which has the connector's
 * secrets and network access. Stateless.
 */
public final class ClusterCheck {

  private static final String SERVERS = "bootstrap.servers";

  private ClusterCheck() {}

  /**
   * Answers {@link CheckKey#CLUSTER} if the command line asks for it and the two cluster ids
   * differ. Adds nothing if an id cannot be read in time.
   */
  static void addTo(Config result, AbstractConfig parsed) {
    if (!CheckKey.CLUSTER.isAskedIn(parsed.originals()) || !new KafkaSettings(parsed).isPresent()) {
      return;
    }
    // Use half the timeout, since the command line must also wait for the broker's connection
    // check.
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
      result.configValues().add(CheckKey.CLUSTER.answer(true));
    }
  }

  private static String clusterOfConnect(AbstractConfig parsed, Duration limit)
      throws BrokerException, InterruptedException {
    boolean source = parsed.values().containsKey(Keys.KAFKA_TOPIC);
    Map<String, Object> overrides =
        parsed.originalsWithPrefix(source ? "producer.override." : "consumer.override.");
    Object address = overrides.get(SERVERS);
    return address == null
        ? String.valueOf(parsed.originals().get(CheckKey.CLUSTER.key()))
        : idOf(KafkaSettings.of(address.toString(), overrides), limit);
  }

  private static String idOf(KafkaSettings cluster, Duration limit)
      throws BrokerException, InterruptedException {
    // The client id must be unique: validations run in parallel, and clients register their id over
    // JMX.
    try (KafkaAdmin kafka =
        KafkaAdmin.open(cluster, "babelqueue-check-" + UUID.randomUUID(), limit)) {
      return kafka.clusterId();
    }
  }
}
