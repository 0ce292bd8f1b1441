package com.babelqueue.connect.cli.migration;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.model.dialect.BrokerDialect;
import com.babelqueue.connect.broker.model.dialect.RabbitMqDialect;
import com.babelqueue.connect.broker.model.dialect.ServiceBusDialect;
import com.babelqueue.connect.broker.model.dialect.SqsDialect;
import com.babelqueue.connect.broker.validation.ForeignSettings;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The state of one {@code init --from} conversion: the old and new settings, and notes and
 * questions for the user. Notes and questions never hold a secret. Used by one thread.
 */
final class Conversion {
  /** The brokers for which other projects' connectors are converted. */
  enum Broker {
    SQS,
    RABBITMQ,
    SERVICE_BUS;

    BrokerDialect dialect() {
      return switch (this) {
        case SQS -> new SqsDialect();
        case RABBITMQ -> new RabbitMqDialect();
        case SERVICE_BUS -> new ServiceBusDialect();
      };
    }
  }

  private static final int MAX_CONSUMERS = 100;

  final OldSettings old;
  final Redirection redirection;
  final String type;
  final boolean source;
  final Map<String, String> ours = new LinkedHashMap<>();
  final Set<String> questions = new LinkedHashSet<>();
  final Map<Difference, String> differences = new EnumMap<>(Difference.class);
  final Set<String> notes = new LinkedHashSet<>();
  final Transforms transforms = new Transforms(this);

  Conversion(OldSettings old, Redirection redirection) {
    this.redirection = redirection;
    this.old = old;
    this.type = old.take(Keys.CLASS);
    this.source = type.matches(".*Source(Connector)?");
  }

  Broker broker() {
    return Stream.of(Broker.values())
        .filter(broker -> type.matches("(?i).*" + broker.dialect().prefix() + ".*"))
        .findFirst()
        .orElseThrow();
  }

  BrokerDialect dialect() {
    return broker().dialect();
  }

  boolean isSqs() {
    return broker() == Broker.SQS;
  }

  /** Returns the new connector's setting that names the queues. */
  String queueSetting() {
    return dialect().queueKey(source);
  }

  String queues() {
    return get(queueSetting());
  }

  void setQueues(String queues) {
    set(queueSetting(), queues);
  }

  /**
   * Whether a source reads FIFO queues or sessions, according to the converted settings and {@code
   * --set}.
   */
  boolean readsGroups() {
    Map<String, String> settings = new HashMap<>(ours);
    String key = dialect().readsGroupsKey();
    if (!old.flagValue(key).isEmpty()) {
      settings.put(key, old.flagValue(key));
    }
    return source && dialect().readsGroups(new ConnectorSettings(settings));
  }

  /** Returns a setting of the new connector; empty if it is not set. */
  String get(String key) {
    return ours.getOrDefault(key, "").strip();
  }

  /** Sets a setting of the new connector, unless the value is empty. */
  void set(String key, String value) {
    if (!value.isEmpty()) {
      ours.put(key, value);
    }
  }

  void removeAll(String prefix) {
    ours.keySet().removeIf(key -> key.startsWith(prefix));
  }

  void copy(String oldKey, String newKey) {
    set(newKey, old.take(oldKey));
  }

  /** Copies matching old settings, renamed according to {@link ForeignSettings}. */
  void carry(String regex) {
    for (String key : old.keys(regex)) {
      ForeignSettings.ours(key, source).ifPresent(name -> copy(key, name));
    }
  }

  String required(String key) {
    String value = old.take(key);
    if (value.isEmpty()) {
      ask("The file has no %1$s. Add --set %1$s=VALUE.".formatted(old.spelling(key)));
    }
    return value;
  }

  /** Reads the old queue setting, which is required unless {@code --queue} is given. */
  String queue(String key) {
    return redirection.hasQueue() ? old.take(key) : required(key);
  }

  /** Returns the value of {@code --topic}, or else of the old topic setting. */
  String topic(String key) {
    old.take(key);
    return redirection.hasTopic() ? redirection.topic() : required(key);
  }

  /**
   * Reads an old setting with fixed choices, and returns its value in lower case. The first choice
   * is the default.
   */
  String choice(String key, String... choices) {
    String value = old.take(key, choices[0]).toLowerCase(Locale.ROOT);
    if (List.of(choices).contains(value)) {
      return value;
    }
    ask(
        "%1$s has a value that cannot be converted. Add --set %1$s=VALUE with one of: %2$s."
            .formatted(old.spelling(key), String.join(", ", choices)));
    return choices[0];
  }

  boolean flag(String key, boolean fallback) {
    return Boolean.parseBoolean(
        choice(key, Boolean.toString(fallback), Boolean.toString(!fallback)));
  }

  /** If an old setting without an equivalent is set, asks the user to remove it. */
  void unsupported(String key, String why) {
    if (!old.take(key).isEmpty()) {
      ask(
          "%1$s cannot be converted: %2$s. To drop this setting, add --set %1$s="
              .formatted(old.spelling(key), why));
    }
  }

  /**
   * Asks the user for a setting of the new connector, unless it has a value or {@code --set} names
   * it.
   */
  void askFor(String key, String example, String why) {
    if (get(key).isEmpty() && !old.isFlag(key)) {
      ask("%s Add --set %s=%s".formatted(why, key, example));
    }
  }

  void ask(String question) {
    questions.add(question);
  }

  void differs(Difference difference, String how) {
    differences.merge(difference, how, (first, second) -> first + " " + second);
  }

  void note(String text) {
    notes.add(text);
  }

  /** Lets all tasks of a source read every queue, except with exactly-once. */
  void shareQueues() {
    String tasks = get("tasks.max");
    if (!tasks.equals("1") && !get(Keys.EXACTLY_ONCE).equalsIgnoreCase("required")) {
      set(
          Keys.CONSUMERS_PER_QUEUE,
          tasks.matches("\\d{3,}") ? Integer.toString(MAX_CONSUMERS) : tasks);
    }
  }
}
