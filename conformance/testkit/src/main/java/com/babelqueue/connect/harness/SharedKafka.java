package com.babelqueue.connect.harness;

import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * One Kafka node for all quick tests of a JVM, which ends with that JVM. PIT would repeat a start
 * in a {@code @BeforeAll} for each test of each mutant. Thread-safe.
 */
public final class SharedKafka {
  private static KafkaServer running;

  private SharedKafka() {}

  /**
   * Returns the node, which enforces ACLs on named users, and starts it at the first call. Do not
   * close it.
   */
  public static synchronized KafkaServer get() {
    if (running == null) {
      running = KafkaServer.startWithUsers();
      Runtime.getRuntime().addShutdownHook(new Thread(running::close));
    }
    return running;
  }

  /** Creates a topic with one partition, unless it exists. */
  public static synchronized void ensureTopic(String name) {
    if (!get().topics().contains(name)) {
      get().createTopic(name, 1, Map.of());
    }
  }

  /** Commits a group's offset for the only partition of a topic, which is created if need be. */
  public static void commit(String group, String topic, long offset, String metadata)
      throws ExecutionException, InterruptedException {
    ensureTopic(topic);
    var offsets = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset, metadata));
    try (Admin admin = get().admin()) {
      admin.alterConsumerGroupOffsets(group, offsets).all().get();
    }
  }
}
