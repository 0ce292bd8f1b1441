package com.babelqueue.connect.broker.rules;

import static com.babelqueue.connect.broker.rules.Finding.warning;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.CompactedReturns;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.kafka.RetryTopic;
import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.broker.kafka.TopicFacts;
import com.babelqueue.connect.broker.kafka.TopicFacts.Lookup;
import com.babelqueue.connect.broker.kafka.TopicState;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Converters;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.model.SourceTopics;
import com.babelqueue.connect.broker.questions.CheckKey;
import com.babelqueue.connect.broker.rules.Finding.Severity;
import com.babelqueue.connect.config.NearestName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The rules for the topics that a connector writes. Validation fails on a {@code REFUSAL}; a
 * starting connector logs the findings, and the command line prints them. Each caller passes a
 * {@link Lookup}, since callers differ in what they may see in Kafka. Immutable.
 */
public final class TopicRules {

  /** A topic that the connector writes, with the severity to report if the topic is unwritable. */
  private record WrittenTopic(String topic, String setting, Severity severity) {}

  private final ConnectorSettings settings;
  private final List<WrittenTopic> written;

  /** The source's topics; null for a sink. */
  private final @Nullable SourceTopics source;

  private TopicRules(
      ConnectorSettings settings, List<WrittenTopic> written, @Nullable SourceTopics source) {
    this.settings = settings;
    this.written = written.stream().distinct().toList();
    this.source = source;
  }

  /**
   * Returns the rules for the topics of a source's records and dead letters.
   *
   * @param queues the known queues. A fault in one queue's topic causes only a warning, since the
   *     other queues may work.
   */
  public static TopicRules ofSource(ConnectorSettings settings, Collection<String> queues) {
    SourceTopics source = new SourceTopics(settings);
    Map<String, String> fixed =
        settings.transforms().mayRoute() ? Map.of() : source.named(List.of());
    Severity ofFixed = fixed.containsValue(Keys.KAFKA_TOPIC) ? Severity.REFUSAL : Severity.PROBLEM;
    List<WrittenTopic> written = new ArrayList<>();
    source
        .named(queues)
        .forEach((topic, setting) -> {
          boolean needed = fixed.containsKey(topic) && !setting.startsWith("transforms.");
          written.add(new WrittenTopic(topic, setting, needed ? ofFixed : Severity.WARNING));
        });
    return new TopicRules(settings, written, source);
  }

  /** Returns the rules for the dead-letter and retry topics of a sink that reads these topics. */
  public static TopicRules ofSink(ConnectorSettings settings, Collection<String> read) {
    return new TopicRules(
        settings,
        read.stream().flatMap(topic -> retryAndDeadLetterTopics(settings, topic).stream()).toList(),
        null);
  }

  /** Returns the rules for the topics to which a re-injector returns retries. */
  public static TopicRules ofReinjector(ConnectorSettings settings, Collection<String> work) {
    return new TopicRules(
        settings,
        work.stream().map(topic -> new WrittenTopic(topic, Keys.TOPICS, Severity.PROBLEM)).toList(),
        null);
  }

  private static List<WrittenTopic> retryAndDeadLetterTopics(ConnectorSettings sink, String topic) {
    List<WrittenTopic> written = new ArrayList<>();
    if (sink.has(KafkaSettings.BOOTSTRAP_SERVERS) && Converters.firstDecoding(sink).isEmpty()) {
      String work = RetryTopic.workTopicOf(topic);
      String letters =
          RetryTopic.deadLetterTopicOfSink(
              name -> sink.deadLetterTopic(Keys.DEAD_LETTER_TOPIC, name), work, topic);
      written.add(new WrittenTopic(letters, Keys.DEAD_LETTER_TOPIC, Severity.REFUSAL));
      for (int tier = 1; tier <= sink.list(Keys.RETRY_TIERS).size(); tier++) {
        written.add(
            new WrittenTopic(
                new RetryTopic(work, tier).name(), Keys.RETRY_TIERS, Severity.PROBLEM));
      }
    }
    return written;
  }

  public List<String> topics() {
    return written.stream().map(WrittenTopic::topic).toList();
  }

  /** Returns those of the {@link #topics} that {@code dead.letter.topic} names. */
  public List<String> deadLetterTopics() {
    return written.stream()
        .filter(topic -> topic.setting().equals(Keys.DEAD_LETTER_TOPIC))
        .map(WrittenTopic::topic)
        .toList();
  }

  public List<Finding> findings(Lookup kafka) throws BrokerException, InterruptedException {
    return atLeast(Severity.NOTE, kafka);
  }

  /**
   * Applies the rules in a worker's validation. Severity {@code REFUSAL} fails the validation, and
   * so does {@code PROBLEM} with {@link CheckKey#TOPICS}.
   *
   * @throws BrokerException naming the setting of the first finding
   */
  public void validate(Lookup kafka) throws BrokerException, InterruptedException {
    List<Finding> found =
        atLeast(
            CheckKey.TOPICS.isAskedIn(settings.asMap()) ? Severity.PROBLEM : Severity.REFUSAL,
            kafka);
    if (!found.isEmpty()) {
      throw BrokerException.misconfigured(found.get(0).setting(), found.get(0).line(), null);
    }
  }

  private List<Finding> atLeast(Severity least, Lookup kafka)
      throws BrokerException, InterruptedException {
    List<Finding> found = new ArrayList<>();
    for (WrittenTopic target : written) {
      if (target.severity().compareTo(least) >= 0) {
        TopicFacts facts = kafka.of(target.topic());
        unwritable(target, facts.state()).ifPresent(found::add);
        if (source != null) {
          compacted(source, target, facts).ifPresent(found::add);
          tooSmall(source, target, facts).ifPresent(found::add);
        }
      }
    }
    found.removeIf(finding -> finding.severity().compareTo(least) < 0);
    return found;
  }

  private Optional<Finding> unwritable(WrittenTopic target, TopicState state) {
    // A sink that lacks permission for its dead-letter topic works until its first dead letter, so
    // workers accept it.
    Severity severity =
        source == null && state != TopicState.MISSING ? Severity.PROBLEM : target.severity();
    BiFunction<String, String, Optional<Finding>> finding =
        (message, remedy) -> Optional.of(new Finding(target.setting(), message, remedy, severity));
    return switch (state) {
      case MISSING ->
          finding.apply(
              "Kafka has no topic "
                  + target.topic()
                  + ", so the first record for it can hold up all other records",
              source == null
                  ? "Create it."
                  : "Create it, or set topic.creation.default.partitions and topic.creation.default.replication.factor.");
      case ILLEGAL ->
          finding.apply(
              "Kafka refuses the name of topic " + target.topic(), "Choose another name.");
      case FORBIDDEN ->
          finding.apply(
              "The user of kafka.client.* may not write topic " + target.topic(),
              "Grant Write on the topic, and create it if it is missing.");
      default -> Optional.empty();
    };
  }

  private Optional<Finding> compacted(SourceTopics source, WrittenTopic target, TopicFacts facts) {
    boolean created = source.isCreatedCompacted(target.topic());
    if (facts.exists() ? facts.state() != TopicState.COMPACTED : !created) {
      return Optional.empty();
    }
    String fact = subject(target, facts) + " is compacted, so it ";
    if (target.setting().equals(Keys.KAFKA_TOPIC)) {
      if (settings.is(Keys.KAFKA_KEY, Keys.QUEUE_AS_KEY) && !settings.transforms().maySetKey()) {
        return Optional.of(
            warning(
                Keys.KAFKA_KEY,
                fact + "keeps only the last message of each queue",
                "Choose another kafka.key, or give the topic cleanup.policy=delete."));
      }
      if (settings.is(Keys.KAFKA_KEY, Keys.GROUP_AS_KEY) && !settings.transforms().maySetKey()) {
        String cause = fact + "keeps only the last message of each group or key";
        return Optional.of(
            settings.broker().hasOptionalGroups() && settings.is(Keys.KEY_FALLBACK, "", Keys.NO_KEY)
                ? Finding.note(
                    Keys.KAFKA_KEY,
                    cause + ", and refuses messages without a group or key",
                    "For those messages, set kafka.key.fallback.")
                : Finding.note(
                    Keys.KAFKA_KEY, cause, "To keep every message, choose a key such as id."));
      }
      Severity severity = facts.exists() ? target.severity() : Severity.WARNING;
      return source.areKeyless()
          ? Optional.of(
              new Finding(
                  Keys.KAFKA_KEY,
                  fact + "refuses records without a key",
                  "Set kafka.key.",
                  severity))
          : Optional.empty();
    }
    return Optional.of(
        warning(
            target.setting(),
            fact
                + "keeps only the last dead letter of each key"
                + (created || source.canBeLookedUp()
                    ? ""
                    : ", and refuses dead letters without a key"),
            "Give the topic cleanup.policy=delete."));
  }

  private Optional<Finding> tooSmall(SourceTopics source, WrittenTopic target, TopicFacts facts) {
    long largest = settings.number(Keys.MAX_RECORD_BYTES, Keys.DEFAULT_MAX_RECORD_BYTES).orElse(0);
    int created = source.createdMaxBytes(target.topic());
    int limit = facts.exists() ? facts.maxBytes() : created;
    boolean ofLetters = !target.setting().equals(Keys.KAFKA_TOPIC);
    // A dead-letter topic needs no warning if the task knows the topic's size limit, since the task
    // then splits large dead letters to fit.
    if (limit >= largest || (ofLetters && (created <= limit || source.canBeLookedUp()))) {
      return Optional.empty();
    }
    String outcome =
        !settings.toleratesErrors()
            ? "fails the task"
            : ofLetters ? "stays on its queue" : "holds up its queue";
    return Optional.of(
        warning(
            Keys.MAX_RECORD_BYTES,
            "%s takes %d bytes per record, so a message whose size is between that limit and %d bytes %s"
                .formatted(subject(target, facts), limit, largest, outcome),
            "Set %s=%d, or raise the topic's max.message.bytes."
                .formatted(Keys.MAX_RECORD_BYTES, limit)));
  }

  private static String subject(WrittenTopic target, TopicFacts facts) {
    return "Topic " + target.topic() + (facts.exists() ? "" : ", if Connect creates it,");
  }

  /** Refuses retry topics if a sink's retries would return to an input topic that is compacted. */
  public static Optional<Finding> ofRetries(
      ConnectorSettings sink, String topic, TopicFacts input) {
    String target =
        ReturnAddress.of(
                RetryTopic.workTopicOf(topic),
                sink.list(Keys.TOPICS),
                ReturnAddress.groupOf(sink.asMap()))
            .topic();
    return sink.has(Keys.RETRY_TIERS)
            && target.equals(topic)
            && input.state() == TopicState.COMPACTED
        ? Optional.of(
            Finding.refusal(
                Keys.RETRY_TIERS, CompactedReturns.problem(topic), CompactedReturns.remedy(topic)))
        : Optional.empty();
  }

  /**
   * Returns the problem for a sink's input topic that does not exist.
   *
   * @param others the existing topics that the sink does not name
   */
  public static Finding ofMissingInput(String topic, Set<String> others) {
    return Finding.problem(
        Keys.TOPICS,
        "Kafka has no topic " + topic,
        misspelt(topic, others).orElse("Create it, or correct the setting topics."));
  }

  /**
   * Returns "Did you mean ...?" if {@code topic} looks like a typo for a name in {@code others}.
   */
  public static Optional<String> misspelt(String topic, Set<String> others) {
    return Optional.ofNullable(NearestName.of(topic, others))
        .filter(
            nearest -> !topic.contains(ReturnAddress.INFIX) && NearestName.isTypoOf(topic, nearest))
        // Topics are often numbered, so a different number is no typo.
        .filter(nearest -> !topic.replaceAll("\\d", "").equals(nearest.replaceAll("\\d", "")))
        .map(nearest -> "Did you mean " + nearest + "?");
  }
}
