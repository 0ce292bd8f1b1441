package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.kafka.TransformChain.Step;
import com.babelqueue.connect.config.TopicTemplate;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** What the settings of a source say about its dead-letter topics. Immutable. */
@NullMarked
public final class DeadLetterTopics {
  private static final String SETTING = "dead.letter.topic";
  private static final String CREATION = "topic.creation.";

  /** A name in which a variable remains is not known beforehand. */
  private static final String QUEUE = "${queue}";

  private static final String TOPIC = "${topic}";

  private final Map<String, String> settings;

  public DeadLetterTopics(Map<String, String> settings) {
    this.settings = settings;
  }

  /**
   * Whether {@code poison.policy} has the source write dead letters; a transform may do so anyway.
   */
  public boolean takePoison() {
    return !get("poison.policy").matches("(?i)reject|fail");
  }

  /** Whether Connect creates those that are missing. */
  public boolean areCreated() {
    return !get(CREATION + "default.replication.factor").isEmpty();
  }

  /**
   * The topics whose names are certain, each with the setting that names it.
   *
   * @param queues those of the source's queues that are known
   */
  public Map<String, String> named(Collection<String> queues) {
    Map<String, String> topics = new TreeMap<>();
    try {
      topics.putAll(ofQueue(QUEUE));
      queues.forEach(queue -> topics.putAll(ofQueue(queue)));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      // A router's expression is a placeholder, or a mistake that Connect reports.
      return Map.of();
    }
    return topics;
  }

  private Map<String, String> ofQueue(String queue) {
    String topic = get("kafka.topic").replace(QUEUE, queue);
    Map<String, String> letters = new TreeMap<>();
    if (takePoison()) {
      boolean chosenByMessage = topic.matches(".*\\$\\{[^:}]*}.*");
      add(letters, SETTING, chosenByMessage ? queue : topic, queue);
    }
    for (Step step : new TransformChain(settings).steps()) {
      if (step.makesDeadLetters()) {
        add(letters, step.prefix() + "route.topic", topic, queue);
      }
      if (step.name().equals("RouteByUrn")) {
        topic = TOPIC;
      } else if (step.alwaysRuns("RegexRouter") && TopicTemplate.isLegal(topic)) {
        topic = step.renamed(topic).orElse(topic);
        letters = renamed(letters, step, topic);
      } else if (step.mayRoute()) {
        topic = TOPIC;
        letters.clear();
      }
    }
    return letters;
  }

  private void add(Map<String, String> letters, String setting, String topic, String queue) {
    String template = settings.getOrDefault(setting, TopicTemplate.DEFAULT_DEAD_LETTER_TOPIC);
    String name = template.strip().replace(TOPIC, topic).replace(QUEUE, queue);
    if (!topic.isEmpty() && TopicTemplate.isLegal(name)) {
      letters.putIfAbsent(name, setting);
    }
  }

  /** A source lets no router give a dead letter the topic of ordinary records. */
  private static Map<String, String> renamed(
      Map<String, String> letters, Step router, String ordinary) {
    Map<String, String> renamed = new TreeMap<>();
    letters.forEach(
        (name, setting) ->
            renamed.put(
                router.renamed(name).filter(next -> !next.equals(ordinary)).orElse(name), setting));
    return renamed;
  }

  /** Whether Connect would create the topic compacted. */
  public boolean isCreatedCompacted(String topic) {
    return createdWith(topic, "cleanup.policy").contains("compact");
  }

  /**
   * A dead-letter topic, as the routers would name it at the epoch, that Connect would create
   * compacted. Only for topics that are not among the {@link #named} ones, such as those of a
   * TimestampRouter.
   */
  Optional<String> compactedBehindRouters() {
    String queue = "QUEUE";
    if (!takePoison() || !named(List.of(queue)).isEmpty()) {
      return Optional.empty();
    }
    Map<String, String> letters = new TreeMap<>();
    add(letters, SETTING, get("kafka.topic").replace(QUEUE, queue), queue);
    try {
      return letters.keySet().stream()
          .flatMap(name -> new TransformChain(settings).renamesOf(name, 0).stream())
          .reduce((earlier, later) -> later)
          .filter(this::isCreatedCompacted);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      // A placeholder, or a mistake that Connect reports.
      return Optional.empty();
    }
  }

  /** The size limit with which Connect would create the topic; the largest int without one. */
  public int createdMaxBytes(String topic) {
    String bytes = createdWith(topic, "max.message.bytes");
    return bytes.matches("\\d{1,9}") ? Integer.parseInt(bytes) : Integer.MAX_VALUE;
  }

  private String createdWith(String topic, String key) {
    String group =
        list(CREATION + "groups").stream()
            .filter(
                name ->
                    !name.equals("default")
                        && matches(topic, name + ".include")
                        && !matches(topic, name + ".exclude"))
            .findFirst()
            .orElse("default");
    return get(CREATION + group + "." + key);
  }

  private boolean matches(String topic, String key) {
    try {
      return list(CREATION + key).stream().anyMatch(topic::matches);
    } catch (PatternSyntaxException e) {
      // A placeholder, or a mistake that Connect reports.
      return false;
    }
  }

  private List<String> list(String key) {
    return Stream.of(get(key).split(",", -1)).map(String::strip).toList();
  }

  private String get(String key) {
    return settings.getOrDefault(key, "").strip();
  }
}
