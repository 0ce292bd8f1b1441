package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.BrokerException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Reads a group's offsets with their metadata, which Connect does not show a task. Stateless. */
public final class CommittedOffsets {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private CommittedOffsets() {}

  /**
   * Asks the cluster, with a client that lives for this call.
   *
   * @return only partitions that have an offset
   * @throws BrokerException when the cluster refuses or does not answer
   * @throws InterruptedException when the task is being torn down
   */
  public static Map<TopicPartition, OffsetAndMetadata> of(
      KafkaSettings settings, String clientId, String group)
      throws BrokerException, InterruptedException {
    String attempted = "reading the offsets of group " + group;
    Admin admin = KafkaClients.admin(settings, clientId);
    try {
      Map<TopicPartition, OffsetAndMetadata> offsets =
          new HashMap<>(
              KafkaFailures.await(
                  attempted,
                  admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata(),
                  LIMIT));
      offsets.values().removeIf(Objects::isNull);
      return offsets;
    } finally {
      admin.close(Duration.ZERO);
    }
  }
}
