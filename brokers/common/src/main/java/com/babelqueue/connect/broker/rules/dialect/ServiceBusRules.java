package com.babelqueue.connect.broker.rules.dialect;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.dialect.ServiceBusDialect;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.SourceSettingRules;
import com.babelqueue.connect.broker.survey.QueueFacts;
import java.util.List;

/** The rules that concern only Service Bus. */
final class ServiceBusRules implements DialectRules {
  private static final String DELETE_SUBSCRIPTION =
      "az servicebus topic subscription delete --resource-group=GROUP --namespace-name=NAMESPACE --topic-name=%1$s --name=%2$s";

  @Override
  public List<Finding> ofSource(ConnectorSettings source) {
    return source.queues().stream()
        .filter(queue -> queue.matches("(?i).*/\\$deadletterqueue"))
        .flatMap(queue -> SourceSettingRules.ofDeadLetterQueue(source, queue).stream())
        .toList();
  }

  @Override
  public List<Consequence> ofAbandoned(ConnectorSettings before, QueueFacts queue) {
    String[] entity = queue.name.split("(?i)/subscriptions/", -1);
    if (!(before.broker() instanceof ServiceBusDialect)
        || entity.length != 2
        || entity[1].contains("/")) {
      return List.of();
    }
    return List.of(
        Consequence.leftBehind(
            "The subscription " + queue.name,
            Consequence.GROWS,
            DELETE_SUBSCRIPTION,
            entity[0],
            entity[1]));
  }
}
