package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.model.TransformChain.Step;
import com.babelqueue.connect.config.TopicTemplate;
import com.babelqueue.connect.config.WildcardPattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * Finds filters whose settings alone decide the outcome for every record. Since a source
 * acknowledges what it drops, a filter that drops all records is refused unless that looks
 * intentional. A header or content filter that drops none gets a warning. Stateless.
 */
final class FilterRules {
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{([^}]*)}");

  private static final String NO_ENVELOPE = " every message that is not an envelope";

  private FilterRules() {}

  static List<Finding> of(ConnectorSettings settings) {
    List<Finding> found = new ArrayList<>();
    List<Step> steps = settings.transforms().steps();
    for (int i = 0; i < steps.size(); i++) {
      Step step = steps.get(i);
      if (step.name().equals("Filter") && step.isKnown() && step.predicate().isKnown()) {
        of(step, steps.subList(0, i)).ifPresent(found::add);
      }
    }
    return found;
  }

  private static Optional<Finding> of(Step filter, List<Step> before) {
    String alias = filter.get("predicate", "");
    if (alias.isEmpty()) {
      return Optional.of(
          Finding.refusal(
                  filter.prefix() + "predicate",
                  "A Filter without a predicate would drop every message",
                  "set " + filter.prefix() + "predicate to one of the names in predicates")
              // Without any predicates, a bare Filter may be a deliberate way to discard a queue.
              .warningIf(!filter.settings().has("predicates")));
    }
    Step predicate = filter.predicate();
    boolean negated = filter.is("negate", "", "true");
    RecordParts parts = new RecordParts(filter.settings(), before);
    return switch (predicate.name().replace("predicates.", "")) {
      case "ContentMatches" ->
          negated
              ? Optional.of(
                  Finding.refusal(
                      filter.prefix() + "negate",
                      "A Filter that negates ContentMatches would drop dead letters too",
                      "remove %1$snegate, and set predicates.%2$s.invert=true and predicates.%2$s.missing to keep only the records that match"
                          .formatted(filter.prefix(), alias)))
              : ofContent(alias, predicate, parts);
      case "HasHeaderKey" ->
          parts.whyNoHeader(predicate.get("name", "")).map(why -> drops(negated, alias, why));
      case "TopicNameMatches" -> ofTopics(filter, before);
      default -> Optional.empty();
    };
  }

  private static Optional<Finding> ofContent(String alias, Step predicate, RecordParts parts) {
    List<String> variables =
        VARIABLE
            .matcher(predicate.get("content", ""))
            .results()
            .map(match -> match.group(1))
            .toList();
    boolean fails = predicate.is("missing", "", "fail");
    boolean drops = predicate.is("missing", "", "match") != predicate.is("invert", "", "true");
    // If only ordinary messages lack the property, warn instead of refusing: envelopes have the
    // property in their body, and can still pass the filter.
    Optional<Finding> ofOrdinary =
        variables.stream()
            .flatMap(variable -> parts.whyOnlyInEnvelopes(variable).stream())
            .findFirst()
            .filter(why -> fails || drops)
            .map(why ->
                outcome((fails ? "fail on" : "drop") + NO_ENVELOPE, alias, why).warningIf(true));
    return variables.stream()
        .flatMap(variable -> parts.whyNoValue(variable).stream())
        .findFirst()
        .map(why -> fails ? outcome("fail on every message", alias, why) : drops(drops, alias, why))
        .or(() -> ofValues(alias, predicate, fails))
        .or(() -> ofOrdinary);
  }

  private static Optional<Finding> ofValues(String alias, Step predicate, boolean missingFails) {
    String content = predicate.get("content", "");
    List<String> values = ConnectorSettings.entries(predicate.get("values", ""));
    boolean inverted = predicate.is("invert", "", "true");
    boolean missingMatches = predicate.is("missing", "", "match");
    // The checks below include the predicate's "missing" setting, which decides about records that
    // lack the compared value.
    String setting = predicate.prefix() + "values";
    if (values.contains("*") && (missingMatches || (missingFails && !inverted))) {
      Finding why =
          Finding.warning(
              setting, "has the value *, which matches everything", "list the wanted values");
      return Optional.of(drops(!inverted, alias, why));
    }
    String shape = VARIABLE.matcher(content).replaceAll("*");
    if (values.isEmpty()
        || shape.equals(content)
        || missingMatches
        || values.stream().anyMatch(value -> overlap(shape, value))) {
      return Optional.empty();
    }
    return Optional.of(
        drops(
            inverted,
            alias,
            Finding.warning(
                setting,
                "has literal text in its content setting that none of its values contains",
                "write that text in the values too, or remove it from "
                    + predicate.prefix()
                    + "content")));
  }

  /** Whether some text matches both wildcard patterns. {@code shape} must contain a star. */
  private static boolean overlap(String shape, String value) {
    if (!value.contains("*")) {
      return new WildcardPattern(shape).matches(value);
    }
    String start = shape.substring(0, shape.indexOf('*'));
    String end = shape.substring(shape.lastIndexOf('*') + 1);
    String valueStart = value.substring(0, value.indexOf('*'));
    String valueEnd = value.substring(value.lastIndexOf('*') + 1);
    return (start.startsWith(valueStart) || valueStart.startsWith(start))
        && (end.endsWith(valueEnd) || valueEnd.endsWith(end));
  }

  /**
   * Reports a topic filter that drops all of the connector's topics. A filter that drops no topic
   * is not reported, since it may be meant for dead letters.
   */
  private static Optional<Finding> ofTopics(Step filter, List<Step> before) {
    ConnectorSettings settings = filter.settings();
    List<String> topics = settings.list(settings.isSource() ? Keys.KAFKA_TOPIC : Keys.TOPICS);
    String pattern = filter.predicate().get("pattern", "");
    boolean negated = filter.is("negate", "", "true");
    try {
      if (topics.isEmpty()
          || pattern.isEmpty()
          || before.stream().anyMatch(Step::mayChangeTopic)
          || !topics.stream()
              .allMatch(
                  topic -> TopicTemplate.isLegal(topic) && topic.matches(pattern) != negated)) {
        return Optional.empty();
      }
    } catch (PatternSyntaxException e) {
      // Connect reports a malformed pattern itself.
      return Optional.empty();
    }
    Finding why =
        Finding.warning(
            filter.predicate().prefix() + "pattern",
            (negated ? "matches none" : "matches all") + " of the connector's topics",
            "correct the pattern, or " + filter.prefix() + "negate");
    // If there may be dead letters, warn instead of refusing: the user may want to keep only those.
    boolean deadLetters = settings.isSource() || before.stream().anyMatch(Step::makesDeadLetters);
    return Optional.of(drops(true, filter.get("predicate", ""), why).warningIf(deadLetters));
  }

  private static Finding drops(boolean all, String predicate, Finding why) {
    return outcome(all ? "drop every message" : "drop no message", predicate, why).warningIf(!all);
  }

  /**
   * Builds the validation error that describes a Filter's effect. The cause in {@code why} is
   * printed after the predicate's name.
   */
  private static Finding outcome(String effect, String predicate, Finding why) {
    return Finding.refusal(
        why.setting(),
        "The predicate %s %s, so its Filter would %s".formatted(predicate, why.cause(), effect),
        why.remedy());
  }
}
