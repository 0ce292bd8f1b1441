package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.message.MessageFormat;
import java.util.ArrayList;
import java.util.List;

/** Finds the demands that follow from a connector's broker and queues. Stateless. */
final class BrokerDemands {
  private static final String FORMAT = MessageFormat.SETTING.key();

  private BrokerDemands() {}

  static List<Demand> of(ConnectorSettings settings) {
    List<Demand> missing = new ArrayList<>();
    if (!settings.isSource()) {
      return missing;
    }
    BrokerFacts broker = settings.broker();
    if (broker.readsGroups(settings) && lacksKey(settings)) {
      missing.add(key(settings));
    }
    if (mayMeetIdenticalMessages(settings) && !settings.has(Keys.IDENTICAL_MESSAGES)) {
      missing.add(identicalMessages());
    }
    if (!broker.get(BrokerFact.DEFAULT_SUBSCRIPTION).isEmpty()
        && !settings.has(broker.subscriptionKey())) {
      missing.add(subscription(broker));
    }
    return missing;
  }

  static boolean lacksKey(ConnectorSettings source) {
    return !source.has(Keys.KAFKA_KEY) && !source.transforms().setsKey();
  }

  static Demand key(ConnectorSettings source) {
    String forOrder =
        new SourceTopics(source).createsCompactedTarget()
            ? "The topic is compacted, and keeps only the last record of each key, so choose a key such as id or body.PATH."
            : "group keeps each group's order. A compacted topic would keep only each group's last"
                + " message, so there choose a key such as id or body.PATH.";
    return Demand.atStart(
        Keys.KAFKA_KEY,
        "the source reads messages in ordered groups. "
            + forOrder
            + (source.has(Keys.KEY_CONVERTER)
                ? ""
                : " A key also needs key.converter, such as " + ConverterRules.BYTES + ".")
            + " none sets no key, so in a topic with several partitions the groups lose their order");
  }

  private static boolean mayMeetIdenticalMessages(ConnectorSettings source) {
    return source.isExactlyOnceSource()
        && !source.broker().numbersMessages(source)
        && !source.is(FORMAT, "babelqueue")
        && !source.isUnknown(FORMAT)
        && !source.isUnknown(source.broker().get(BrokerFact.STREAM_KEY));
  }

  private static Demand identicalMessages() {
    return Demand.atStart(
        Keys.IDENTICAL_MESSAGES,
        "after a crash, exactly-once cannot tell a redelivery from a second, identical message on this broker."
            + " may-duplicate loses nothing, and can repeat the messages in flight. may-lose repeats"
            + " none, and is safe only if every message has a unique id");
  }

  /** A source that already reads the shared subscription loses nothing by going on. */
  private static Demand subscription(BrokerFacts broker) {
    return Demand.inValidation(
        broker.subscriptionKey(),
        "sources with one subscription each get only some of a topic's messages. Give a new source"
            + " a name of its own, such as the connector's. If this source has run without the setting, %s continues its subscription"
                .formatted(broker.get(BrokerFact.DEFAULT_SUBSCRIPTION)));
  }
}
