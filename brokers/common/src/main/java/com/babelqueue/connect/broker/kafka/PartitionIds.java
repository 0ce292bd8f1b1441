package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.BrokerException;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * Gives each partition a unique name, from its topic's id. A recreated topic restarts its offsets
 * at 0, so positions stored for the old topic must not apply. Not thread-safe.
 */
public final class PartitionIds implements AutoCloseable {
  /**
   * The prefix of a topic name that is used instead of a topic id. It cannot collide with an id,
   * which never has a colon. The prefix is stored on message brokers, so it must not change.
   */
  private static final String BY_NAME = "name:";

  private final KafkaAdmin lookups;
  private final Map<String, String> topicIds = new HashMap<>();
  private final Map<TopicPartition, Long> latest = new HashMap<>();

  private PartitionIds(KafkaSettings settings, String clientId) {
    lookups = KafkaAdmin.forTask(settings, clientId, System::nanoTime);
  }

  /**
   * Creates an instance and checks its settings, without connecting.
   *
   * @param clientId identifies the connector in Kafka's logs
   * @throws BrokerException naming the setting, when the client refuses its settings
   */
  public static PartitionIds open(KafkaSettings settings, String clientId) throws BrokerException {
    KafkaClients.check(AdminClientConfig.configDef(), settings.adminProperties(clientId));
    return new PartitionIds(settings, clientId);
  }

  /**
   * Returns a topic's id, or its name if Kafka has no ids and reports zero for every topic. A name
   * cannot distinguish a recreated topic from the old one.
   */
  public static String ofTopic(TopicDescription topic) {
    return Uuid.ZERO_UUID.equals(topic.topicId())
        ? BY_NAME + topic.name()
        : topic.topicId().toString();
  }

  /**
   * Returns the unique name of a record's partition. The topic's id is looked up for the first
   * record of each partition, and again when offsets do not rise, since the topic may have been
   * recreated.
   *
   * @param offset the record's offset
   * @throws BrokerException when the cluster refuses or does not respond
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
