package com.babelqueue.connect.broker.model;

import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.model.TransformChain.Step;
import com.babelqueue.connect.config.TopicTemplate;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/** Derives the topics of a source's records and dead letters from its settings. Immutable. */
public final class SourceTopics {

  private static final String CREATION = "topic.creation.";

  /**
   * The variable that stands in for an unknown queue. A topic name that still contains a variable
   * counts as unknown.
   */
  private static final String QUEUE = "${queue}";

  private static final String TOPIC = "${topic}";

  private final ConnectorSettings settings;

  public SourceTopics(ConnectorSettings settings) {
    this.settings = settings;
  }

  /**
   * Whether {@code poison.policy} makes the source write dead letters. Transforms are not
   * considered.
   */
  private boolean deadLettersPoison() {
    return !settings.is(Keys.POISON_POLICY, "reject", "fail");
  }

  /**
   * Whether the source may write dead letters. Even {@code poison.policy=fail} writes a dead letter
   * rather than lose a message at its delivery limit.
   */
  public boolean mayTakeDeadLetters() {
    return !settings.is(Keys.POISON_POLICY, "reject");
  }

  /**
   * Whether a task can look up its records' topics: it has Kafka's address, and no transform
   * renames the topics.
   */
  public boolean canBeLookedUp() {
    return settings.has(KafkaSettings.BOOTSTRAP_SERVERS) && !settings.transforms().renames();
  }

  public boolean areKeyless() {
    return !settings.hasKey() && !settings.transforms().maySetKey();
  }

  /**
   * Whether records may go to all partitions at once. Records without a key fill one partition
   * after another.
   */
  public boolean maySpread() {
    return !areKeyless() || settings.has(Keys.PRODUCER_OVERRIDE + "partitioner.class");
  }

  public boolean areCreated() {
    return settings.has(CREATION + "default.replication.factor");
  }

  /**
   * Returns the topics whose final names follow from the settings alone, each mapped to the setting
   * that names it.
   *
   * @param queues the source's known queues
   */
  public Map<String, String> named(Collection<String> queues) {
    Map<String, String> topics = new TreeMap<>(ofQueue(QUEUE, false));
    queues.forEach(queue -> topics.putAll(ofQueue(queue, false)));
    return topics;
  }

  /** Whether the {@link #named} topics are all that the source writes. */
  public boolean areAllNamed(Collection<String> queues) {
    // Another project's transform may choose any topic or partition.
    return settings.transforms().steps().stream().noneMatch(Step::isForeign)
        && (queues.isEmpty() ? Stream.of(QUEUE) : queues.stream())
            .map(queue -> ofQueue(queue, false))
            .allMatch(topics ->
                topics.containsValue(Keys.KAFKA_TOPIC)
                    && (!deadLettersPoison() || topics.containsValue(Keys.DEAD_LETTER_TOPIC)));
  }

  /** Returns the {@link #named} topics that receive only dead letters. */
  public Set<String> deadLetters(Collection<String> queues) {
    return withoutTarget(named(queues));
  }

  /**
   * Returns the possible names of dead-letter topics, with variables such as {@code ${timestamp}}.
   * The result is complete only if {@link #followsAllRouters} is true.
   */
  public Set<String> deadLetterTemplates(Collection<String> queues) {
    String topic =
        settings.text(Keys.KAFKA_TOPIC).isEmpty() ? TOPIC : settings.text(Keys.KAFKA_TOPIC);
    Set<String> templates = new TreeSet<>(deadLetters(queues));
    templates.add(settings.deadLetterTopic(Keys.DEAD_LETTER_TOPIC, topic));
    for (Step step : settings.transforms().steps()) {
      if (step.makesDeadLetters()) {
        templates.add(settings.deadLetterTopic(step.prefix() + "route.topic", topic));
      }
      String format = step.get("topic.format", "${topic}-${timestamp}");
      if (step.name().equals("TimestampRouter") && format.contains(TOPIC)) {
        templates.addAll(templates.stream().map(name -> format.replace(TOPIC, name)).toList());
      }
      topic = step.mayRoute() ? TOPIC : topic;
    }
    return templates;
  }

  /** Whether the effect of each router on a dead letter's topic is known. */
  public boolean followsAllRouters(Collection<String> queues) {
    return named(List.of()).containsValue(Keys.KAFKA_TOPIC)
        || (!queues.isEmpty()
            && queues.stream()
                .allMatch(queue -> ofQueue(queue, false).containsValue(Keys.KAFKA_TOPIC)))
        || settings.transforms().steps().stream()
            .filter(Step::mayRoute)
            .allMatch(step -> step.name().matches("TimestampRouter|RouteByUrn"));
  }

  private static Set<String> withoutTarget(Map<String, String> topics) {
    topics.values().removeIf(Keys.KAFKA_TOPIC::equals);
    return topics.keySet();
  }

  /**
   * Returns one queue's known topics, each with the setting that names it.
   *
   * @param dated whether to apply TimestampRouters too, using timestamp 0
   */
  private Map<String, String> ofQueue(String name, boolean dated) {
    boolean sanitized =
        settings.is(Keys.TOPIC_SANITIZE, "true") && !name.matches(".*(\\*|\\$\\{).*");
    String queue = sanitized ? TopicTemplate.legalized(name) : name;
    String topic = settings.text(Keys.KAFKA_TOPIC).replace(QUEUE, queue);
    Map<String, String> topics = new TreeMap<>();
    if (deadLettersPoison()) {
      boolean chosenByMessage = topic.matches(".*\\$\\{[^:}]*}.*");
      add(topics, Keys.DEAD_LETTER_TOPIC, chosenByMessage ? queue : topic, queue);
    }
    for (Step step : settings.transforms().steps()) {
      if (step.makesDeadLetters()) {
        add(topics, step.prefix() + "route.topic", topic, queue);
      }
      boolean known =
          step.alwaysRuns("RegexRouter") || (dated && step.alwaysRuns("TimestampRouter"));
      if (step.name().equals("RouteByUrn")) {
        topic = TOPIC;
      } else if (known && TopicTemplate.isLegal(topic)) {
        try {
          topic = step.renamed(topic, 0).orElse(topic);
          topics = renamed(topics, step, topic);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
          // The router's expression is a placeholder, or a mistake that Connect reports.
          return new TreeMap<>();
        }
      } else if (step.mayRoute()) {
        topic = TOPIC;
        topics.clear();
      }
    }
    if (TopicTemplate.isLegal(topic)) {
      topics.put(topic, Keys.KAFKA_TOPIC);
    }
    return topics;
  }

  private void add(Map<String, String> letters, String setting, String topic, String queue) {
    String name = settings.deadLetterTopic(setting, topic).replace(QUEUE, queue);
    if (!topic.isEmpty() && TopicTemplate.isLegal(name)) {
      letters.putIfAbsent(name, setting);
    }
  }

  /**
   * Applies a router to the dead-letter topics. A topic keeps its name if the router would give it
   * the name of the ordinary records' topic, since a source skips that rename at run time.
   */
  private static Map<String, String> renamed(
      Map<String, String> letters, Step router, String ordinary) {
    Map<String, String> renamed = new TreeMap<>();
    letters.forEach((name, setting) ->
        renamed.put(
            router.renamed(name, 0).filter(next -> !next.equals(ordinary)).orElse(name), setting));
    return renamed;
  }

  /** Whether Connect would create a topic of the ordinary records as a compacted one. */
  public boolean createsCompactedTarget() {
    return targets().stream().anyMatch(this::isCreatedCompacted);
  }

  /** Returns the {@link #named} topics that receive ordinary records. */
  public Set<String> targets() {
    Map<String, String> topics = named(settings.queues());
    topics.values().removeIf(setting -> !setting.equals(Keys.KAFKA_TOPIC));
    return topics.keySet();
  }

  public boolean isCreatedCompacted(String topic) {
    return createdWith(topic, "cleanup.policy").contains("compact");
  }

  /**
   * Finds a dead-letter topic that a TimestampRouter names, and that Connect would create
   * compacted. {@link #named} omits such topics. The returned name uses timestamp 0.
   */
  public Optional<String> compactedBehindRouters() {
    Set<String> certain = deadLetters(List.of("QUEUE"));
    return withoutTarget(ofQueue("QUEUE", true)).stream()
        .filter(topic -> !certain.contains(topic) && isCreatedCompacted(topic))
        .findFirst();
  }

  /**
   * The partition count with which Connect would create the topic; empty for the brokers' default.
   */
  public Optional<Integer> createdPartitions(String topic) {
    String count = createdWith(topic, "partitions");
    return count.matches("\\d{1,9}") ? Optional.of(Integer.valueOf(count)) : Optional.empty();
  }

  /**
   * The size limit with which Connect would create the topic; {@code Integer.MAX_VALUE} if none is
   * set.
   */
  public int createdMaxBytes(String topic) {
    String bytes = createdWith(topic, "max.message.bytes");
    return bytes.matches("\\d{1,9}") ? Integer.parseInt(bytes) : Integer.MAX_VALUE;
  }

  /** A setting with which Connect would create the topic; empty if the brokers' default applies. */
  public String createdWith(String topic, String key) {
    String group =
        settings.list(CREATION + "groups").stream()
            .filter(name ->
                !name.equals("default")
                    && matches(topic, name + ".include")
                    && !matches(topic, name + ".exclude"))
            .findFirst()
            .orElse("default");
    String value = settings.text(CREATION + group + "." + key);
    // A topic.creation group inherits the default group's partitions and replication factor, but
    // not its topic settings.
    return value.isEmpty() && key.matches("partitions|replication.factor")
        ? settings.text(CREATION + "default." + key)
        : value;
  }

  private boolean matches(String topic, String key) {
    try {
      return settings.list(CREATION + key).stream().anyMatch(topic::matches);
    } catch (PatternSyntaxException e) {
      // The pattern is a placeholder, or a mistake that Connect reports.
      return false;
    }
  }
}
