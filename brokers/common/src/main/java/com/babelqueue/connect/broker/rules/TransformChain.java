package com.babelqueue.connect.broker.rules;

import java.text.SimpleDateFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TimeZone;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Follows a record's value and headers through the transforms whose behaviour is known, ours and
 * Connect's, to find what fails or garbles every record. Behind any other transform nothing is
 * assumed. Immutable.
 */
public final class TransformChain {

  /** What a record's key or value is. */
  enum Value {
    NONE,
    BYTES,
    TEXT,
    MAP,
    STRUCT,
    UNKNOWN
  }

  private static final String OURS = "com.babelqueue.connect.transforms.";
  private static final String CONNECTS = "org.apache.kafka.connect.transforms.";

  private final List<Step> steps;

  TransformChain(ConnectorSettings settings) {
    steps =
        settings.list(Keys.TRANSFORMS).stream()
            .map(alias -> new Step("transforms." + alias + ".", settings))
            .filter(step -> step.has("type"))
            .toList();
  }

  /** Whether the value may become something else than the message's body. */
  public boolean changesBody() {
    return steps.stream()
        .anyMatch(step -> !step.has(Trait.KEEPS_VALUE) && !step.has(Trait.WRITES_JSON));
  }

  /**
   * What the value is behind the chain.
   *
   * @param problems takes the transforms that cannot work on what reaches them
   */
  Value follow(Value first, List<Finding> problems) {
    Value value = first;
    for (Step step : steps) {
      if (step.has(Trait.NEEDS_FIELDS) && (value == Value.BYTES || value == Value.TEXT)) {
        problems.add(
            Finding.refusal(
                step.prefix + "type",
                step.name() + " needs a map or Struct and would fail on every record",
                "put " + OURS + "ParseJson before it"));
      }
      value = step.apply(value);
    }
    return value;
  }

  /** Whether the last transform casts every value to a string. */
  public boolean endsInText() {
    return steps.stream()
        .skip(Math.max(0, steps.size() - 1))
        .anyMatch(
            step ->
                step.name().equals("Cast$Value")
                    && step.is("spec", "", "string")
                    && !step.has("predicate"));
  }

  /** Whether a transform of unknown behaviour is followed by no cast to a string. */
  boolean mayHideValue() {
    return !endsInText()
        && steps.stream().anyMatch(step -> step.isForeign() && !step.isDebeziumsRouter());
  }

  /** The names that each RegexRouter without a predicate gives a topic, in their order. */
  public List<String> renamesOf(String topic) {
    return renamesBy(topic, Step::renamed);
  }

  /** The same with each TimestampRouter, for a record of this time. */
  public List<String> renamesOf(String topic, long timestamp) {
    return renamesBy(topic, (step, name) -> step.renamed(name, timestamp));
  }

  private List<String> renamesBy(String topic, BiFunction<Step, String, Optional<String>> router) {
    List<String> names = new ArrayList<>();
    String name = topic;
    for (Step step : steps) {
      Optional<String> next = router.apply(step, name);
      next.ifPresent(names::add);
      name = next.orElse(name);
    }
    return names;
  }

  /**
   * The prefixes of the transforms that get what an earlier one routes to a dead-letter topic, and
   * may fail on it or route it back. A source itself keeps Connect's own from doing so.
   */
  List<String> endangerDeadLetters(boolean sink) {
    return behindRouting()
        .filter(step -> !step.has("predicate"))
        .filter(step -> step.isForeign() || (sink && step.has(Trait.NEEDS_FIELDS)))
        .map(Step::prefix)
        .toList();
  }

  /** The prefixes of the filters that get those dead letters. */
  List<String> filterDeadLetters() {
    return behindRouting()
        .filter(step -> step.name().equals("Filter") && !step.filtersByContent())
        .map(Step::prefix)
        .toList();
  }

  private Stream<Step> behindRouting() {
    return steps.stream().dropWhile(step -> !step.makesDeadLetters()).skip(1);
  }

  /** Reports transforms whose headers the converter cannot write. */
  void checkHeaders(boolean takesBytes, List<Finding> problems) {
    // Backwards, since a later transform may drop or convert the headers.
    for (int i = steps.size() - 1; i >= 0 && !steps.get(i).has(Trait.MAY_DROP_HEADERS); i--) {
      Step step = steps.get(i);
      if (takesBytes && step.has(Trait.ADDS_TYPED_HEADER)) {
        problems.add(
            Finding.refusal(
                step.prefix + "type",
                step.name()
                    + " adds a header that ByteArrayConverter cannot write, so every record would fail",
                "set header.converter to org.apache.kafka.connect.storage.StringConverter"));
      } else if (step.has(Trait.ADDS_OUR_HEADERS)
          && step.is("header.type", "string", "bytes") != takesBytes) {
        String setting = step.prefix + "header.type";
        problems.add(
            Finding.refusal(
                setting,
                step.name()
                    + " writes headers of a type that header.converter "
                    + (takesBytes ? "fails on" : "would garble"),
                "set " + setting + (takesBytes ? "=bytes" : "=string")));
      }
    }
  }

  /** Whether every record gets a key. */
  public boolean setsKey() {
    return steps.stream().anyMatch(step -> step.has(Trait.SETS_KEY) && !step.has("predicate"));
  }

  /** False only if each transform is known to leave the key alone. */
  public boolean maySetKey() {
    return !steps.stream().allMatch(step -> step.has(Trait.KEEPS_KEY));
  }

  /** Whether keys come from the value's fields, and so are no bytes. */
  boolean makesKeysOfFields() {
    return steps.stream().anyMatch(step -> step.name().equals("ValueToKey"))
        && steps.stream().noneMatch(Step::isForeign);
  }

  /** The settings of ParseJson that mark unions for another converter than AWS Glue's. */
  List<String> unionsNotForGlue() {
    return steps.stream()
        .filter(
            step ->
                step.name().equals("ParseJson")
                    && step.is("schema.types", "", "full")
                    && !step.is("schema.unions", "", "glue"))
        .map(step -> step.prefix + "schema.unions")
        .toList();
  }

  /**
   * Whether ParseJson may make decimals. Only a schema in the settings can show that it has none.
   */
  boolean mayMakeDecimals() {
    return steps.stream()
        .filter(step -> step.name().equals("ParseJson"))
        .filter(step -> step.get("schema.json", "").matches("(?s)|.*(decimal|multipleOf|\\$\\{).*"))
        .anyMatch(
            step ->
                step.is("schema.types", "", "full")
                    || step.get("schema.file", "").endsWith(".avsc")
                    || step.get("schema.json", "").contains("logicalType"));
  }

  /** Whether a transform is named like one that gives every record another topic. */
  public boolean renames() {
    return steps.stream().anyMatch(step -> step.name().matches(".*(Router|Topic)(\\$\\w+)?"));
  }

  /** The same, or like one that may give some records another. */
  public boolean mayRoute() {
    return steps.stream().anyMatch(Step::mayRoute);
  }

  /** Whether each transform is known to leave the topic of ordinary records alone. */
  public boolean keepsTopic() {
    return steps.stream().noneMatch(Step::mayChangeTopic);
  }

  /** Whether a key with fields leaves the chain. */
  boolean endsWithKeyFields() {
    return steps.stream()
        .filter(step -> step.has(Trait.GIVES_KEY_FIELDS) || step.has(Trait.MAY_TAKE_KEY_FIELDS))
        .map(step -> step.has(Trait.GIVES_KEY_FIELDS))
        .reduce(false, (earlier, later) -> later);
  }

  List<Step> steps() {
    return steps;
  }

  record Step(String prefix, ConnectorSettings settings) {

    String get(String key, String fallback) {
      return settings.text(prefix + key, fallback);
    }

    boolean has(String key) {
      return settings.has(prefix + key);
    }

    boolean has(Trait trait) {
      return Trait.of(this, Value.UNKNOWN).traits().contains(trait);
    }

    boolean is(String key, String fallback, String value) {
      return get(key, fallback).equalsIgnoreCase(value);
    }

    /** The simple name of a known transform, which Connect takes too; the full one of others. */
    String name() {
      return get("type", "").replace(OURS, "").replace(CONNECTS, "");
    }

    /** Whether it is neither ours nor Kafka's. */
    boolean isForeign() {
      return name().contains(".");
    }

    boolean alwaysRuns(String transform) {
      return name().equals(transform) && !has("predicate");
    }

    boolean mayRoute() {
      return name().matches(".*(Rout|Topic).*");
    }

    boolean filtersByContent() {
      return name().equals("Filter") && predicate().name().equals("ContentMatches");
    }

    Step predicate() {
      return new Step("predicates." + get("predicate", "") + ".", settings);
    }

    /** False if a config provider fills in one of its settings. */
    boolean isKnown() {
      return !settings.hasUnknownUnder(prefix);
    }

    boolean mayChangeTopic() {
      return mayRoute() || isForeign();
    }

    boolean makesDeadLetters() {
      return is("behavior", "", "route");
    }

    /** Empty unless this is a RegexRouter that renames the topic for every record. */
    Optional<String> renamed(String topic) {
      if (!alwaysRuns("RegexRouter")) {
        return Optional.empty();
      }
      Matcher name = Pattern.compile(get("regex", "")).matcher(topic);
      return name.matches()
          ? Optional.of(name.replaceFirst(get("replacement", "")))
          : Optional.empty();
    }

    /** The same with a TimestampRouter, for a record of this time. */
    Optional<String> renamed(String topic, long timestamp) {
      return alwaysRuns("TimestampRouter") ? Optional.of(dated(topic, timestamp)) : renamed(topic);
    }

    /** What a TimestampRouter with these settings makes of a topic. */
    private String dated(String topic, long timestamp) {
      SimpleDateFormat format = new SimpleDateFormat(get("timestamp.format", "yyyyMMdd"));
      format.setTimeZone(TimeZone.getTimeZone("UTC"));
      return get("topic.format", "${topic}-${timestamp}")
          .replace("${topic}", topic)
          .replace("${timestamp}", format.format(timestamp));
    }

    boolean isDebeziumsRouter() {
      return name().matches("io\\.debezium\\.transforms\\.(ByLogicalTable|ToLogicalTopic)Router");
    }

    Value apply(Value value) {
      return Trait.of(this, value).result();
    }
  }
}
