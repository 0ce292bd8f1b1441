package com.babelqueue.connect.cli.migration;

import com.babelqueue.connect.config.NameList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The values of {@code --queue} and {@code --topic}, which override all queues and topics in the
 * file and in {@code --set}.
 *
 * @param queue empty to keep the old queues
 * @param topic empty to keep the old topics
 */
public record Redirection(String queue, String topic) {
  static final Redirection NONE = new Redirection("", "");

  /** Matches a queue's URL or ARN. Group 1 has its region and account. */
  private static final Pattern SQS_ADDRESS =
      Pattern.compile("(https?://.*/|arn:.*:)(?:[\\w.-]|\\$\\{[^}]*})+/?");

  boolean hasQueue() {
    return !queue.isEmpty();
  }

  boolean hasTopic() {
    return !topic.isEmpty();
  }

  /** The SQS queue to use. A bare name stays in the old queue's region and account. */
  String sqsQueue(String old) {
    if (!hasQueue()) {
      return old;
    }
    Matcher address = SQS_ADDRESS.matcher(old);
    return address.matches() && !queue.contains(":") ? address.group(1) + queue : queue;
  }

  /** Applies the overrides, after the vendor's conversion and {@code --set}. */
  void applyTo(Conversion conversion) {
    if (hasQueue()) {
      setQueue(conversion);
    }
    if (hasTopic() && conversion.source) {
      conversion.set("kafka.topic", topic);
      conversion.ours.remove("kafka.topic.allowed");
      conversion.transforms.endAt(topic);
    } else if (hasTopic()) {
      conversion.set("topics", topic);
    }
  }

  private void setQueue(Conversion conversion) {
    String setting = conversion.queueSetting();
    String name = conversion.source ? queue : NameList.unescape(queue);
    conversion.setQueues(conversion.isSqs() ? sqsQueue(conversion.queues()) : name);
    conversion
        .ours
        .keySet()
        .removeIf(key ->
            key.matches("rabbitmq\\.(exchange|routing\\.key|unroutable)(\\.allowed)?")
                || key.equals(setting + ".allowed"));
    Matcher entity = Confluent.ENTITY_PATH.matcher(conversion.get("servicebus.connection.string"));
    if (entity.find()
        && Stream.of(queue, queue.replaceFirst("(?i)/subscriptions/.*", ""))
            .noneMatch(entity.group(1)::equalsIgnoreCase)) {
      conversion.ask(
          "The connection string has the EntityPath of another queue. Add --set servicebus.connection.string=VALUE with a connection string for "
              + queue
              + " or its namespace.");
    }
  }
}
