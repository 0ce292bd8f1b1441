package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.BrokerException;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Names partitions so that no two ever share a name: a topic that is deleted and made again counts
 * its offsets from 0, and what somebody remembers of the old ones says nothing of the new ones. For
 * one thread.
 */
public final class PartitionIds implements AutoCloseable {
  /** No topic id has a colon. Brokers store this, so it must not change. */
  private static final String BY_NAME = "name:";

  private final KafkaAdmin lookups;
  private final Map<String, String> topicIds = new HashMap<>();
  private final Map<TopicPartition, Long> latest = new HashMap<>();

  private PartitionIds(KafkaSettings settings, String clientId) {
    lookups = KafkaAdmin.forTask(settings, clientId, System::nanoTime);
  }

  /**
   * Checks the settings, without asking anything.
   *
   * @param settings where the cluster is
   * @param clientId tells the connector apart in Kafka's logs
   * @throws BrokerException naming the setting, when the client refuses its settings
   */
  public static PartitionIds open(KafkaSettings settings, String clientId) throws BrokerException {
    KafkaClients.check(AdminClientConfig.configDef(), settings.adminProperties(clientId));
    return new PartitionIds(settings, clientId);
  }

  /**
   * A topic's id, or its name where Kafka has no ids and reports the same zero for every topic. A
   * name cannot tell a recreated topic from the old one.
   */
  public static String ofTopic(TopicDescription topic) {
    return Uuid.ZERO_UUID.equals(topic.topicId())
        ? BY_NAME + topic.name()
        : topic.topicId().toString();
  }

  /**
   * Names the partition that a record comes from. The cluster is asked for the topic with the first
   * record of each partition, and again when offsets do not rise, since it may be another one then.
   *
   * @param offset the record's
   * @throws BrokerException when the cluster refuses or does not answer
   * @throws InterruptedException when the task is being torn down
   */
  public String of(TopicPartition partition, long offset)
      throws BrokerException, InterruptedException {
    Long before = latest.put(partition, offset);
    if (before == null || offset <= before) {
      topicIds.remove(partition.topic());
    }
    String id = topicIds.get(partition.topic());
    if (id == null) {
      id = ofTopic(lookups.describe(partition.topic()));
      topicIds.put(partition.topic(), id);
    }
    return id + "-" + partition.partition();
  }

  @Override
  public void close() {
    lookups.close();
  }
}
