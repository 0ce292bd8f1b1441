package com.babelqueue.connect.broker.rules.dialect;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.dialect.ArtemisDialect;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.survey.QueueFacts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The rules that concern only Artemis. */
final class ArtemisRules implements DialectRules {
  private static final ArtemisDialect ARTEMIS = new ArtemisDialect();

  /**
   * Maps JMS field names to Artemis Core names. Artemis translates JMS names in a queue's selector,
   * but not in a subscription's.
   */
  private static final Map<String, String> CORE_NAMES =
      Map.of(
          "JMSPriority", "AMQPriority",
          "JMSDeliveryMode", "AMQDurable, which is 'DURABLE' or 'NON_DURABLE'",
          "JMSTimestamp", "AMQTimestamp",
          "JMSExpiration", "AMQExpiration",
          "JMSMessageID", "AMQUserID",
          "JMSXGroupID", "AMQGroupID");

  private static final String HIDDEN_FROM_SELECTORS =
      "JMS(Redelivered|Destination|DeliveryTime|ReplyTo|XDeliveryCount|XUserID|XGroupSeq)";

  @Override
  public List<Finding> ofSource(ConnectorSettings source) {
    String withoutLiterals = source.text(ARTEMIS.selectorKey()).replaceAll("'[^']*'", " ");
    return Stream.of(withoutLiterals.split("[^\\p{javaJavaIdentifierPart}.]+", -1))
        .distinct()
        .flatMap(name -> ofSelectorName(source, name).stream())
        .toList();
  }

  private static Optional<Finding> ofSelectorName(ConnectorSettings settings, String name) {
    String core = settings.has(ARTEMIS.subscriptionKey()) ? CORE_NAMES.get(name) : null;
    if (core == null && !name.matches(HIDDEN_FROM_SELECTORS)) {
      return Optional.empty();
    }
    String cause =
        "In this selector, Artemis has no value for %s in the messages of some or all producers, so the source gets the wrong messages or none";
    String remedy =
        core == null
            ? "Select by a property that the producers set"
            : "Write "
                + core
                + ". Changing the selector drops the messages that wait in the subscription";
    // A subscription discards what its selector does not match. JMSXGroupID does match the
    // messages of AMQP producers, so such a source may work.
    return Optional.of(
        Finding.refusal(ARTEMIS.selectorKey(), cause.formatted(name), remedy)
            .warningIf(core == null || name.equals("JMSXGroupID")));
  }

  @Override
  public List<Consequence> ofAbandoned(ConnectorSettings before, QueueFacts queue) {
    String subscription = ARTEMIS.subscriptionOf(before);
    if (!ARTEMIS.equals(before.broker()) || subscription.isEmpty()) {
      return List.of();
    }
    String address = ARTEMIS.addressOf(before, queue.name).name();
    return List.of(
        Consequence.ofSubscription(
            subscription,
            queue.name,
            "artemis queue delete --name=%s",
            queue.ours().map(own -> own.queue).orElse(subscription + "." + address + ":global")));
  }
}
