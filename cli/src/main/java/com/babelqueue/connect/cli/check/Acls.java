package com.babelqueue.connect.cli.check;

import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.kafka.RetryTopic;
import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.model.SourceTopics;
import com.babelqueue.connect.broker.rules.TopicRules;
import com.babelqueue.connect.cli.connector.ConnectorState;
import com.babelqueue.connect.sink.reinject.redrive.Recipients;
import com.babelqueue.connect.sink.reinject.redrive.RedriveTarget;
import com.babelqueue.connect.sink.reinject.redrive.TopicLedger;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The Kafka ACLs that one connector needs, as docs/permissions.md lists them. */
final class Acls {
  private static final Pattern USER = Pattern.compile("\\busername\\s*=\\s*\"([^\"$]+)\"");
  private static final String TOPIC = "--topic";
  private static final String GROUP = "--group";
  private static final String CONFIGS = "DescribeConfigs";
  private static final String QUEUE = "${queue}";

  /** Matches a config provider placeholder or a shell variable, whose value is not in the file. */
  private static final Pattern PLACEHOLDER =
      Pattern.compile("\\$\\{([^}]*:[^}]*|[A-Z][A-Z\\d_]*)}");

  private final ConnectorState connector;
  private final Set<List<String>> grants = new LinkedHashSet<>();
  private final Set<String> notes = new LinkedHashSet<>();

  Acls(ConnectorState connector) {
    this.connector = connector;
    if (!connector.isOurs()) {
      notes.add("ACLs are listed only for BabelQueue's connectors.");
    } else if (connector.isSource()) {
      ofSource();
    } else {
      ofSink();
    }
  }

  /** Returns the {@code kafka-acls} arguments of each grant. */
  Set<List<String>> grants() {
    return grants;
  }

  /** Returns notes on grants that cannot be derived from the file alone. */
  Set<String> notes() {
    return notes;
  }

  private void ofSource() {
    String producer = user("producer.override.", "WORKER");
    Set<String> topics = new LinkedHashSet<>(connector.list("kafka.topic.allowed"));
    List<String> queues = connector.view().queues();
    (queues.isEmpty() ? List.of(QUEUE) : queues).forEach(queue -> topics.addAll(topicsOf(queue)));
    connector
        .list("transforms")
        .forEach(alias -> topics.addAll(connector.list("transforms." + alias + ".topics.allowed")));
    for (String name : topics) {
      allow(producer, TOPIC, name, "Write");
      if (connector.createsTopics()) {
        allow(user("admin.override.", "WORKER"), TOPIC, name, "Create", "Describe");
      }
      if (connector.hasOwnClients()) {
        // If kafka.bootstrap.servers is set, the source itself checks its Write permission and
        // reads the topic's settings.
        allowOwn(name, "Write", CONFIGS);
        if (connector.createsTopics()) {
          allowOwn(name, "Create");
        }
      }
    }
    if (connector.mayRoute()) {
      notes.add("A transform may choose other topics. Grant the same permissions on those topics.");
    }
    if (connector.view().isExactlyOnceSource()) {
      notes.add(
          "Exactly-once also needs ACLs on the worker's offsets topic, and on the transactional ids that begin with the worker's group.id. See Kafka's documentation of Connect.");
    }
  }

  /**
   * Returns the topics that the source writes for a queue, with runtime variables left unresolved.
   */
  private List<String> topicsOf(String queue) {
    SourceTopics source = new SourceTopics(connector.view());
    Map<String, String> named = source.named(List.of(queue));
    List<String> topics = new ArrayList<>(named.keySet());
    String name = queue.matches("[\\w.*-]+") || PLACEHOLDER.matcher(queue).find() ? queue : QUEUE;
    String topic = connector.setting(Keys.KAFKA_TOPIC).replace(QUEUE, name);
    if (!named.containsValue(Keys.KAFKA_TOPIC) && connector.list("kafka.topic.allowed").isEmpty()) {
      topics.add(topic.isEmpty() ? QUEUE : topic);
    }
    if (!named.containsValue(Keys.DEAD_LETTER_TOPIC) && source.mayTakeDeadLetters()) {
      boolean chosenByMessage =
          topic.isEmpty()
              || PLACEHOLDER.matcher(topic).replaceAll("").replace(QUEUE, "").contains("${");
      String work = chosenByMessage ? name : topic;
      topics.add(
          connector.view().deadLetterTopic(Keys.DEAD_LETTER_TOPIC, work).replace(QUEUE, name));
    }
    return topics;
  }

  private void ofSink() {
    String consumer = user("consumer.override.", "WORKER");
    List<String> topics = new ArrayList<>(connector.list(Keys.TOPICS));
    if (topics.isEmpty()) {
      topics.add(nameOrPrefix(connector.setting(Keys.TOPICS_REGEX)));
    }
    topics.forEach(topic -> allow(consumer, TOPIC, topic, "Read"));
    allow(consumer, GROUP, connector.group(), "Read");
    String errors = connector.setting(Keys.ERRORS_TOPIC);
    if (!errors.isEmpty()) {
      allow(user("producer.override.", "WORKER"), TOPIC, errors, "Write");
      allow(user("admin.override.", "WORKER"), TOPIC, errors, "Create", "Describe");
    }
    if (connector.isReinjector()) {
      topics.forEach(this::ofReinjector);
      connector.list(Keys.WORK_TOPICS).forEach(this::returnTo);
    } else if (connector.hasOwnClients()) {
      ofOwnClients(topics);
    }
  }

  /**
   * Returns the literal name that a regular expression matches, or else its literal prefix followed
   * by {@code *}.
   */
  private static String nameOrPrefix(String regex) {
    if (PLACEHOLDER.matcher(regex).find()) {
      return regex;
    }
    String text = regex.replace("\\.", "\0");
    Matcher start = Pattern.compile("\\^?((?:[\\w\0-](?![?*{]))+)\\$?").matcher(text);
    if (text.contains("|") || !start.lookingAt()) {
      return "*";
    }
    return start.group(1).replace('\0', '.') + (start.end() == text.length() ? "" : "*");
  }

  private void ofOwnClients(List<String> topics) {
    List<String> all = new ArrayList<>(topics);
    all.addAll(connector.list(Keys.WORK_TOPICS));
    TopicRules.ofSink(connector.view(), all).topics().forEach(side -> allowOwn(side, "Write"));
    if (connector.view().has(Keys.RETRY_TIERS)) {
      all.forEach(topic -> allowOwn(RetryTopic.workTopicOf(topic), CONFIGS));
    }
    if (!connector.setting(Keys.DELIVERY).matches("(?i)(at-least-once)?")) {
      topics.forEach(topic -> allowOwn(topic, "Describe"));
      allow(ownUser(), GROUP, connector.group(), "Describe");
    }
  }

  private void ofReinjector(String topic) {
    String target = connector.setting("redrive.topic");
    String work = target.isEmpty() ? RetryTopic.workTopicOf(topic) : target;
    if (!work.equals(topic) || topic.endsWith("*")) {
      returnTo(work);
    }
    allowOwn(topic, "Describe");
    if (connector.isRedrive()) {
      if (target.isEmpty() && work.endsWith(RedriveTarget.OF_SINK)) {
        returnTo(work.substring(0, work.length() - RedriveTarget.OF_SINK.length()));
      }
      allowOwn(TopicLedger.topicOf(topic), "Create", "Read", "Write");
      allow(ownUser(), GROUP, connector.group(), "Describe");
      String sink = connector.setting("redrive.sink");
      if (!sink.equals(Recipients.ALL)) {
        allow(ownUser(), GROUP, ReturnAddress.groupOf(sink.isEmpty() ? "*" : sink), "Describe");
        notes.add("If a sink sets consumer.override.group.id, grant Describe on that group too.");
      }
    } else {
      allowOwn(topic, CONFIGS);
      if (connector.createsRetryTopics()) {
        allowOwn(topic, "Create");
      }
    }
  }

  private void returnTo(String work) {
    allowOwn(work, "Write", CONFIGS);
    if (!work.endsWith("*")) {
      allowOwn(work + ReturnAddress.INFIX + "*", "Write");
    }
  }

  /** Adds a grant on a topic for the user of the connector's own Kafka clients. */
  private void allowOwn(String topic, String... operations) {
    allow(ownUser(), TOPIC, topic, operations);
  }

  private String ownUser() {
    return user(KafkaSettings.CLIENT_PREFIX, "CONNECTOR");
  }

  private String user(String prefix, String placeholder) {
    String jaas = connector.setting(prefix + "sasl.jaas.config");
    Matcher name = USER.matcher(jaas);
    if (name.find()) {
      return name.group(1);
    }
    boolean own = prefix.equals(KafkaSettings.CLIENT_PREFIX);
    notes.add(
        "Replace %s with the user of %s."
            .formatted(placeholder, own || !jaas.isEmpty() ? prefix + "*" : "the worker"));
    return placeholder;
  }

  /**
   * Adds a grant, or a note if the resource's name is unknown.
   *
   * @param name the resource; the text before a wildcard or variable is granted as a prefix
   */
  private void allow(String user, String kind, String name, String... operations) {
    String prefix = name.replaceFirst("(\\*|\\$\\{).*", "");
    String resource = kind.equals(GROUP) ? "group" : "topic";
    if (prefix.isEmpty() || PLACEHOLDER.matcher(name).find()) {
      // A prefix grant would be too broad: the prefix is empty, or several environments may share
      // it.
      notes.add(
          "Also grant %s to %s on the %ss that match %s."
              .formatted(
                  String.join(" and ", operations),
                  user,
                  resource,
                  name.equals("*") ? "the pattern" : name));
      return;
    }
    List<String> arguments = new ArrayList<>(List.of("--add", "--allow-principal", "User:" + user));
    for (String operation : operations) {
      arguments.addAll(List.of("--operation", operation));
    }
    arguments.addAll(List.of(kind, prefix));
    if (!prefix.equals(name)) {
      arguments.addAll(List.of("--resource-pattern-type", "prefixed"));
      notes.add(
          "The prefixed grant covers every %s that begins with '%s'. Narrow the grant if you know the names."
              .formatted(resource, prefix));
    }
    grants.add(arguments);
  }
}
