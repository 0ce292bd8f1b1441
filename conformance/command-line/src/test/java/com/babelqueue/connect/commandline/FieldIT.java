package com.babelqueue.connect.commandline;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.allbrokers.ProductionSite;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.WorkerSettings;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Runs the {@link FieldScenario} on brokers as users have them: the oldest supported version with
 * its default settings, users with only the manual's permissions, and hosts that are down.
 */
@SystemTest
class FieldIT {
  private static ProductionSite site;

  @BeforeAll
  static void start() {
    site = new ProductionSite();
  }

  @AfterAll
  static void stop() {
    if (site != null) {
      site.close();
    }
  }

  @Test
  void rabbitMqWithADeadLetterPolicy() throws Exception {
    try (FieldBroker rabbit = new RabbitMqField()) {
      new FieldScenario(site, rabbit, "rabbitmq").run();
    }
  }

  @Test
  void redisListsWithAnIdempotencyStore() throws Exception {
    try (RedisField redis = new RedisField(RedisField.Mode.STANDALONE)) {
      int messages = new FieldScenario(site, redis, "lists").run();

      assertThat(redis.storedIds()).isEqualTo(messages);
    }
  }

  @Test
  void redisStreamsBehindSentinels() throws Exception {
    try (FieldBroker redis = new RedisField(RedisField.Mode.SENTINEL)) {
      new FieldScenario(site, redis, "sentinel").run();
    }
  }

  @Test
  void redisStreamsOnACluster() throws Exception {
    try (FieldBroker redis = new RedisField(RedisField.Mode.CLUSTER)) {
      new FieldScenario(site, redis, "cluster").run();
    }
  }

  @Test
  void twoPulsarBrokersLoseNothing() throws Exception {
    try (FieldBroker pulsar = new PulsarField()) {
      new FieldScenario(site, pulsar, "pulsar").run();
    }
  }

  /** It has its own worker, since exactly-once support changes every source of a worker. */
  @Test
  void anArtemisPairNeitherLosesNorRepeats() throws Exception {
    try (FieldBroker artemis = new ArtemisField();
        ProductionSite transactional = new ProductionSite(WorkerSettings::withExactlyOnce)) {
      new FieldScenario(transactional, artemis, "artemis").exactlyOnce().run();
    }
  }
}
