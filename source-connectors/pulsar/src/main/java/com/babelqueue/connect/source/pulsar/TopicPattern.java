package com.babelqueue.connect.source.pulsar;

import static com.babelqueue.connect.source.settings.WildcardSettings.EXCLUDE;
import static com.babelqueue.connect.source.settings.WildcardSettings.INCLUDE_DEAD_LETTERS;

import com.babelqueue.connect.broker.metrics.SkipReason;
import com.babelqueue.connect.broker.model.dialect.PulsarDialect;
import com.babelqueue.connect.broker.pulsar.PulsarTopic;
import com.babelqueue.connect.broker.pulsar.internal.TopicWatch;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.settings.PluginFindings;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.config.WildcardPattern;
import com.babelqueue.connect.source.WildcardRules;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A source's topic pattern, minus the topics that it skips. Immutable. */
final class TopicPattern {
  private static final String SCHEME = "persistent://";

  /**
   * A regex escape for a slash. The client finds the namespace by splitting its pattern at literal
   * slashes.
   */
  private static final String SLASH = "\\x2F";

  private static final Pattern LIKE_A_REGEX = Pattern.compile("(^|[-_/])\\.\\*|[\\\\\\[(|+?^]");

  private final Pattern pattern;

  /** The skipped topics, as regexes without the scheme; the first match gives the reason. */
  private final Map<Pattern, SkipReason> skips = new LinkedHashMap<>();

  /**
   * @param pattern the regex, including scheme and namespace
   */
  TopicPattern(Pattern pattern, PulsarSourceConfig config) {
    this.pattern = pattern;
    EXCLUDE.of(config).forEach(entry -> skips.put(regex(path(entry)), SkipReason.EXCLUDED));
    if (config.rejects()) {
      // Skip dead-letter topics, or their messages would be rejected again, each time to a new
      // topic.
      skips.put(regex(path(config.deadLetters().wildcard())), SkipReason.OWN_REJECTS);
    }
    String local = pattern.pattern().substring(pattern.pattern().lastIndexOf('/') + 1);
    for (String ending : PulsarDialect.skippedEndings(local, INCLUDE_DEAD_LETTERS.of(config))) {
      skips.put(
          Pattern.compile(".*[^" + SLASH + "]" + ending),
          ending.equals(PulsarDialect.RETRY_SUFFIX)
              ? SkipReason.INTERNAL
              : SkipReason.DEAD_LETTERS);
    }
  }

  /** Validates the wildcard settings, with or without a pattern. */
  static void check(PulsarSourceConfig config, BiConsumer<String, String> problems) {
    boolean hasPattern = config.pattern() != null;
    List<String> named = hasPattern ? List.of() : config.queues();
    WildcardRules.check(config, hasPattern, named, TopicPattern::matcher, problems);
    for (String entry : EXCLUDE.of(config)) {
      if (LIKE_A_REGEX.matcher(entry).find()) {
        PluginFindings.report(
            config,
            Finding.warning(
                EXCLUDE.key(),
                entry + " is taken as a wildcard, not as a regular expression",
                "write * for any text"));
      }
    }
  }

  private static Predicate<String> matcher(String entry) {
    WildcardPattern wildcard = new WildcardPattern(withoutScheme(entry));
    return name -> {
      PulsarTopic topic = PulsarTopic.of(name.strip());
      return wildcard.matches(
          entry.contains("/") ? withoutScheme(topic.fullName()) : topic.queue());
    };
  }

  /** Expands a name to {@code tenant/namespace/name}; a short name gets the pattern's namespace. */
  private String path(String entry) {
    return entry.contains("/") ? withoutScheme(entry) : namespace() + "/" + entry;
  }

  private static String withoutScheme(String name) {
    return name.startsWith(SCHEME) ? name.substring(SCHEME.length()) : name;
  }

  boolean skipsAny() {
    return !skips.isEmpty();
  }

  /** The pattern's namespace, as {@code tenant/namespace}. */
  String namespace() {
    String path = withoutScheme(pattern.pattern());
    return path.substring(0, path.lastIndexOf('/'));
  }

  /**
   * Returns the pattern for the client, which matches it against {@code tenant/namespace/name}
   * without a partition. The regex has two alternatives. The first never matches, and only tells
   * the client the namespace; the second applies the exclusions to the user's whole pattern, which
   * may itself have alternatives.
   */
  Pattern forClient() {
    if (!skipsAny()) {
      return pattern;
    }
    String skipped = skips.keySet().stream().map(Pattern::pattern).collect(Collectors.joining("|"));
    String wanted = withoutScheme(pattern.pattern()).replace("/", SLASH);
    return Pattern.compile(
        SCHEME + namespace() + "/(?!)|(?!(?:" + skipped + ")$)(?:" + wanted + ")");
  }

  /** Returns the filter for the topics that the broker pushes. */
  TopicWatch watch() {
    return new TopicWatch(pattern.pattern(), topic -> reasonToSkip(withoutScheme(topic)) != null);
  }

  private static Pattern regex(String wildcard) {
    return Pattern.compile(
        wildcard
            .replaceAll("[\\p{Punct}&&[^/_*]]", "\\\\$0")
            .replace("*", ".*")
            .replace("/", SLASH));
  }

  private @Nullable SkipReason reasonToSkip(String path) {
    return skips.entrySet().stream()
        .filter(skip -> skip.getKey().matcher(path).matches())
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(null);
  }

  /**
   * Returns why each skipped topic is skipped, keyed by its local name.
   *
   * @param topics the full names of the namespace's topics, without partitions
   */
  Map<String, SkipReason> skippedAmong(Collection<String> topics) {
    Map<String, SkipReason> skipped = new HashMap<>();
    for (String path : matching(topics)) {
      SkipReason reason = reasonToSkip(path);
      if (reason != null) {
        skipped.put(new PulsarTopic(path).queue(), reason);
      }
    }
    return skipped;
  }

  private List<String> matching(Collection<String> topics) {
    Predicate<String> matches =
        Pattern.compile(withoutScheme(pattern.pattern())).asMatchPredicate();
    return topics.stream().map(TopicPattern::withoutScheme).filter(matches).sorted().toList();
  }

  /**
   * Adds a namespace's matching topics to the survey, and returns the first few that are not
   * skipped.
   */
  List<String> survey(Collection<String> topics, QueueSurvey survey) {
    Map<String, SkipReason> skipped = skippedAmong(topics);
    List<String> read = new ArrayList<>();
    for (String path : matching(topics)) {
      PulsarTopic topic = new PulsarTopic(path);
      SkipReason reason = skipped.get(topic.queue());
      if (reason == null) {
        read.add(topic.shortName());
      } else {
        survey.skip(topic.shortName(), reason);
      }
    }
    survey.expand(pattern.pattern(), read);
    return read.stream().limit(QueueSurvey.MOST_DESCRIBED).toList();
  }
}
