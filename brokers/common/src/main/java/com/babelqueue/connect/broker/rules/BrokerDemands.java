package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Converters;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.model.SourceTopics;
import com.babelqueue.connect.broker.model.dialect.BrokerDialect;
import com.babelqueue.connect.broker.rules.dialect.DialectRules;
import java.util.ArrayList;
import java.util.List;

/** Finds the demands that follow from a connector's broker and queues. Stateless. */
final class BrokerDemands {
  private static final String FORMAT = MessageFormat.SETTING.key();

  private BrokerDemands() {}

  static List<Demand> of(ConnectorSettings settings) {
    List<Demand> missing = new ArrayList<>(DialectRules.ask(rules -> rules.demands(settings)));
    BrokerDialect broker = settings.broker();
    if (!settings.isSource()) {
      return missing;
    }
    if (broker.readsGroups(settings) && lacksKey(settings)) {
      missing.add(key(settings));
    } else if (broker.hasOptionalGroups() && lacksKey(settings)) {
      missing.add(keyForOptionalGroups(settings));
    }
    if (mayMeetIdenticalMessages(settings) && !settings.has(Keys.IDENTICAL_MESSAGES)) {
      missing.add(identicalMessages());
    }
    if (recognizesByIdOrContent(settings) && !settings.has(Keys.BOUNDARY)) {
      missing.add(boundary());
    }
    if (!broker.defaultSubscription().isEmpty() && !settings.has(broker.subscriptionKey())) {
      missing.add(subscription(broker));
    }
    return missing;
  }

  static boolean lacksKey(ConnectorSettings source) {
    return !source.has(Keys.KAFKA_KEY) && !source.transforms().setsKey();
  }

  static Demand key(ConnectorSettings source) {
    return Demand.atStart(
        Keys.KAFKA_KEY, "the source reads messages in ordered groups. " + keyChoices(source));
  }

  private static Demand keyForOptionalGroups(ConnectorSettings source) {
    return Demand.inValidation(
        Keys.KAFKA_KEY,
        "producers may give their messages a group or key, whose order the broker keeps. "
            + keyChoices(source)
            + ". A source that has run without the setting used none");
  }

  private static String keyChoices(ConnectorSettings source) {
    String forOrder =
        new SourceTopics(source).createsCompactedTarget()
            ? "The topic is compacted, and keeps only the last record of each key, so choose a key such as id or body.PATH."
            : "group keeps each group's order. A compacted topic would keep only each group's last"
                + " message, so there choose a key such as id or body.PATH.";
    return forOrder
        + (source.has(Keys.KEY_CONVERTER)
            ? ""
            : " A key also needs key.converter, such as " + Converters.BYTES + ".")
        + " none sets no key, so in a topic with several partitions the groups lose their order";
  }

  /** Whether this is an exactly-once source whose broker does not number its messages. */
  private static boolean recognizesByIdOrContent(ConnectorSettings source) {
    return source.isExactlyOnceSource()
        && !source.broker().numbersMessages(source)
        && !source.isUnknown(source.broker().streamKey());
  }

  private static boolean mayMeetIdenticalMessages(ConnectorSettings source) {
    return recognizesByIdOrContent(source)
        && !source.is(FORMAT, "babelqueue")
        && !source.isUnknown(FORMAT);
  }

  private static Demand boundary() {
    return Demand.inValidation(
            Keys.BOUNDARY,
            "connector lets exactly-once update the offset of a quiet queue. For that the source may write"
                + " a record and abort it, so readers need isolation.level=read_committed. With poll, a crash"
                + " can duplicate messages without an id, and lose a message that reuses an id."
                + " A source that has run without the setting used poll")
        .offering("connector");
  }

  private static Demand identicalMessages() {
    return Demand.atStart(
        Keys.IDENTICAL_MESSAGES,
        "after a crash, exactly-once cannot tell a redelivery from a second, identical message on this broker."
            + " may-duplicate loses nothing, and can repeat the messages in flight. may-lose repeats"
            + " none, and is safe only if every message has a unique id");
  }

  /** A source that already reads the shared subscription loses nothing by going on. */
  private static Demand subscription(BrokerDialect broker) {
    return Demand.inValidation(
        broker.subscriptionKey(),
        "sources with one subscription each get only some of a topic's messages. Give a new source"
            + " a name of its own, such as the connector's. If this source has run without the setting, %s continues its subscription"
                .formatted(broker.defaultSubscription()));
  }
}
