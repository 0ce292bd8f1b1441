package com.babelqueue.connect.harness;

import java.util.Map;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/** The limits of Azure Event Hubs on names and requests, for a {@link KafkaServer}. Stateless. */
public final class EventHubsRules implements CreateTopicPolicy {

  /** The settings of a broker that enforces them. */
  public static final Map<String, String> BROKER =
      Map.of(
          "create.topic.policy.class.name",
          EventHubsRules.class.getName(),
          "socket.request.max.bytes",
          "1046528");

  @Override
  public void validate(RequestMetadata request) {
    // Kafka's internal topics begin with two underscores.
    if (!request.topic().matches("(__|\\p{Alnum}).*")) {
      throw new PolicyViolationException("a name must begin with a letter or digit");
    }
  }

  @Override
  public void configure(Map<String, ?> settings) {}

  @Override
  public void close() {}
}
