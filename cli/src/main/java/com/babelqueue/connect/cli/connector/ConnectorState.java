package com.babelqueue.connect.cli.connector;

import com.babelqueue.connect.broker.kafka.RetryTopic;
import com.babelqueue.connect.broker.rules.ConverterCheck;
import com.babelqueue.connect.broker.rules.SourceTopics;
import com.babelqueue.connect.broker.rules.TransformChain;
import com.babelqueue.connect.config.TopicTemplate;
import com.babelqueue.connect.config.WildcardPattern;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/** One connector as its worker reports it: its state, its settings and what follows from them. */
public record ConnectorState(String name, JsonNode status, Map<String, String> config) {
  static final String FAILED = "FAILED";
  public static final String TOPIC = "kafka.topic";

  private static final Pattern EXCEPTION =
      Pattern.compile("^(?:Caused by: )?(?:[\\w$]+\\.)+([\\w$]+)(?:: (.*))?$");

  /** What Connect wraps around a task's own failure. */
  private static final Pattern WRAPPER =
      Pattern.compile(
          "Exiting Worker\\w+ due to .*|Tolerance exceeded in error handler.*"
              + "|Unrecoverable exception (from producer send callback|trying to send).*"
              + "|Failed to (start|construct|create) .*|([\\w$]+\\.)+[\\w$]+(Exception|Error)\\b.*");

  private static final Pattern BROKER_ADDRESS =
      Pattern.compile(
          "\\w+\\.(uri|addresses|host\\.and\\.ports|service\\.url|connection\\.string|namespace|endpoint|region)");

  /** A setting of a transform that removes records, or of Connect that drops failed ones. */
  private static final Pattern DROPPING =
      Pattern.compile("(?is)transforms\\..*=.*(filter|drop).*|errors\\.tolerance=\\s*all\\s*");

  public static ConnectorState of(String name, JsonNode status, JsonNode config) {
    return new ConnectorState(name, status, settings(config));
  }

  /** One that no worker has yet; its class tells its type. */
  public static ConnectorState ofFile(Map<String, String> config) {
    boolean source = config.getOrDefault(ConnectorFile.CLASS, "").contains("Source");
    return new ConnectorState(
        config.getOrDefault("name", ""),
        JsonNodeFactory.instance.objectNode().put("type", source ? "source" : "sink"),
        config);
  }

  public static Map<String, String> settings(JsonNode config) {
    Map<String, String> settings = new HashMap<>();
    config.properties().forEach(entry -> settings.put(entry.getKey(), entry.getValue().asText("")));
    return settings;
  }

  public String type() {
    return status.path("type").asText("unknown");
  }

  public boolean isSource() {
    return type().equals("source");
  }

  public boolean hasFailed() {
    return state().equals(FAILED);
  }

  public boolean isPaused() {
    return state().matches("PAUSED|STOPPED");
  }

  /** Whether it should move messages, as far as the worker knows. */
  public boolean isActive() {
    return !hasFailed() && !isPaused();
  }

  /** Whether it has tasks, and all of them run. */
  public boolean isRunning() {
    return state().equals("RUNNING")
        && !tasks().isEmpty()
        && tasks().stream().allMatch(task -> stateOf(task).equals("RUNNING"));
  }

  /** The stack trace of the connector, or else of its first task that has failed. */
  public Optional<String> trace() {
    return Stream.concat(Stream.of(status.path("connector")), tasks().stream())
        .filter(state -> state.hasNonNull("trace"))
        .map(state -> state.path("trace").asText())
        .findFirst();
  }

  public List<JsonNode> tasks() {
    return status.path("tasks").valueStream().toList();
  }

  /** FAILED as soon as one task has; the REST API calls such a connector RUNNING. */
  public String state() {
    return tasks().stream().anyMatch(task -> stateOf(task).equals(FAILED))
        ? FAILED
        : stateOf(status.path("connector"));
  }

  public static String stateOf(JsonNode connectorOrTask) {
    return connectorOrTask.path("state").asText();
  }

  /** The first message of a stack trace that says more than that the task stopped. */
  public static String cause(String trace) {
    String last = trace.lines().findFirst().orElse("");
    for (String line : trace.lines().toList()) {
      Matcher exception = EXCEPTION.matcher(line.substring(0, Math.min(line.length(), 2_000)));
      if (exception.matches()) {
        String message = exception.group(2);
        if (message != null && !WRAPPER.matcher(message).matches()) {
          return message;
        }
        last = exception.group(1) + (message == null ? "" : ": " + message);
      }
    }
    return last;
  }

  public String setting(String key) {
    return config.getOrDefault(key, "").strip();
  }

  /** A redrive's offset stays at the first dead letter that it left, which is no lag. */
  public boolean hasLag() {
    return type().equals("sink") && !isRedrive();
  }

  public List<String> list(String key) {
    return Stream.of(setting(key).split(",", -1))
        .map(String::strip)
        .filter(entry -> !entry.isEmpty())
        .toList();
  }

  public boolean isReinjector() {
    return isOurs() && setting(ConnectorFile.CLASS).contains("Reinject");
  }

  public boolean isRedrive() {
    return isReinjector() && setting("mode").equalsIgnoreCase("redrive");
  }

  public boolean createsRetryTopics() {
    return isReinjector()
        && !isRedrive()
        && setting("retry.topics.create").equalsIgnoreCase("true");
  }

  /** Whether Connect creates the topics that a source writes. */
  public boolean createsTopics() {
    return new SourceTopics(config).areCreated();
  }

  public boolean hasOwnClients() {
    return !setting("kafka.bootstrap.servers").isEmpty();
  }

  private boolean writesToKafka() {
    return hasOwnClients() && ConverterCheck.firstDecoding(config).isEmpty();
  }

  public boolean mayUseAnotherCluster() {
    return !setting((isSource() ? "producer" : "consumer") + ".override.bootstrap.servers")
        .isEmpty();
  }

  public boolean mayRoute() {
    return new TransformChain(config).mayRoute();
  }

  /** The settings that say where its broker is. */
  public Map<String, String> brokerAddress() {
    Map<String, String> address = new HashMap<>(config);
    address.keySet().removeIf(BROKER_ADDRESS.asMatchPredicate().negate());
    return address;
  }

  /**
   * Whether a healthy source may wait long for Connect to report a record. An exactly-once worker
   * does that at the end of a transaction, which a dropped record does not begin (CONNECT-15).
   */
  public boolean mayAwaitTransaction() {
    String boundary = setting("transaction.boundary");
    return boundary.equalsIgnoreCase("interval")
        || (!boundary.equalsIgnoreCase("connector")
            && config.keySet().stream()
                .anyMatch(key -> DROPPING.matcher(key + "=" + setting(key)).matches()));
  }

  public boolean hasPlaceholderInTopics() {
    return (setting("topics") + setting("topics.regex")).contains("${");
  }

  public boolean writesDeadLetters() {
    return new SourceTopics(config).mayTakeDeadLetters();
  }

  /** May still have variables. */
  public String deadLetterTopic(String topic) {
    return config
        .getOrDefault("dead.letter.topic", TopicTemplate.DEFAULT_DEAD_LETTER_TOPIC)
        .strip()
        .replace("${topic}", topic);
  }

  /** The topics that Connect's own clients use for certain, each with the key that names it. */
  public Map<String, String> namedTopics() {
    Map<String, String> topics = new TreeMap<>();
    if (!isSource()) {
      list("topics").forEach(topic -> topics.put(topic, "topics"));
    } else if (isOurs() && !mayRoute()) {
      topics.putAll(new SourceTopics(config).named(List.of()));
      topics.values().removeIf(setting -> setting.startsWith("transforms."));
    }
    topics.keySet().removeIf(topic -> topic.isEmpty() || topic.contains("${"));
    return topics;
  }

  public String group() {
    String own = setting("consumer.override.group.id");
    return own.isEmpty() ? "connect-" + name : own;
  }

  public boolean isOurs() {
    String type = setting(ConnectorFile.CLASS);
    // A worker also takes a class by its short name.
    return type.startsWith("com.babelqueue.")
        || type.matches(
            "(Sqs|RabbitMq|ServiceBus|Pulsar|Redis|Artemis|Reinject)(Source|Sink)(Connector)?");
  }

  /** Those of the existing topics that a sink reads. */
  public Set<String> topicsRead(Set<String> existing) {
    Set<String> read = new TreeSet<>(list("topics"));
    if (!setting("topics.regex").isEmpty()) {
      try {
        existing.stream()
            .filter(Pattern.compile(setting("topics.regex")).asMatchPredicate())
            .forEach(read::add);
      } catch (PatternSyntaxException e) {
        // A placeholder, or a mistake that the worker's validation names.
        return Set.of();
      }
    }
    read.retainAll(existing);
    return read;
  }

  /** Whether only the worker knows all the topics that a source writes. */
  public boolean hasDynamicTopics() {
    return isSource() && (!namedTopics().containsValue(TOPIC) || hasDynamicDeadLetters());
  }

  /**
   * Those of the existing topics to which it writes dead letters.
   *
   * @param used the topics that the worker has seen it use, for {@link #hasDynamicTopics}
   */
  public Set<String> deadLetterTopics(Set<String> existing, Set<String> used) {
    Set<String> topics = new TreeSet<>(Set.of(setting("errors.deadletterqueue.topic.name")));
    for (String template : deadLetterTemplates(existing)) {
      WildcardPattern pattern = new WildcardPattern(template.replaceAll("\\$\\{[^}]*}", "*"));
      topics.add(template);
      used.stream().filter(pattern::matches).forEach(topics::add);
    }
    topics.retainAll(existing);
    return topics;
  }

  /**
   * Whether {@link #deadLetterTopics} misses none.
   *
   * @param tracked whether the worker has named the topics that it used
   */
  public boolean knowsDeadLetterTopics(boolean tracked) {
    return !isSource()
        || !isOurs()
        || (new SourceTopics(config).followsAllRouters(queues())
            && (tracked || !hasDynamicDeadLetters()));
  }

  /** A source's queues as {@code ${queue}} gives them. */
  public List<String> queues() {
    return new SourceTopics(config).queues();
  }

  private boolean hasDynamicDeadLetters() {
    return deadLetterTemplates(Set.of()).stream().anyMatch(name -> name.contains("${"));
  }

  private List<String> deadLetterTemplates(Set<String> existing) {
    if (!isOurs() || isReinjector()) {
      return List.of();
    }
    if (isSource()) {
      return List.copyOf(new SourceTopics(config).deadLetterTemplates(queues()));
    }
    return writesToKafka()
        ? topicsRead(existing).stream()
            .map(topic -> deadLetterTopic(RetryTopic.workTopicOf(topic)))
            .toList()
        : List.of();
  }

  /** Whether several tasks may read one queue. */
  public boolean sharesQueues() {
    return !setting("consumers.per.queue").matches("1?");
  }

  /** Its dead-letter topics that have a fixed name, whether or not Kafka shows them. */
  public List<String> namedDeadLetterTopics(Set<String> existing) {
    return Stream.concat(
            Stream.of(setting("errors.deadletterqueue.topic.name")),
            deadLetterTemplates(existing).stream())
        .filter(TopicTemplate::isLegal)
        .toList();
  }
}
