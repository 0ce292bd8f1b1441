package com.babelqueue.connect.broker.rules;

import java.text.SimpleDateFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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

  private static final Set<String> KEEP_VALUE =
      Set.of(
          "Filter",
          "RegexRouter",
          "TimestampRouter",
          "InsertHeader",
          "DropHeaders",
          "ValueToKey",
          "ProjectHeaders",
          "ReconcileAttempts",
          "SchemaVersionGate",
          "ValidateEnvelope",
          "ValidatePayload",
          "NormalizeEnvelope",
          "RouteByUrn",
          "AnnotateDeadLetter");

  private static final Set<String> NEED_FIELDS =
      Set.of(
          "ValueToKey",
          "ExtractField$Value",
          "InsertField$Value",
          "MaskField$Value",
          "ReplaceField$Value",
          "Flatten$Value",
          "HeaderFrom$Value");

  /** They write envelopes or events, which only the converter for bytes or text leaves intact. */
  private static final Set<String> WRITE_JSON = Set.of("WrapPayload", "MeshEvent");

  private final List<Step> steps;

  TransformChain(ConnectorSettings settings) {
    steps =
        settings.list(Keys.TRANSFORMS).stream()
            .map(alias -> new Step("transforms." + alias + ".", settings))
            .filter(step -> !step.get("type", "").isEmpty())
            .toList();
  }

  /** Whether the value may become something else than the message's body. */
  public boolean changesBody() {
    return steps.stream().anyMatch(step -> !step.keepsValue() && !WRITE_JSON.contains(step.name()));
  }

  /**
   * What the value is behind the chain.
   *
   * @param problems takes the transforms that cannot work on what reaches them
   */
  Value follow(Value first, List<Finding> problems) {
    Value value = first;
    for (Step step : steps) {
      if (NEED_FIELDS.contains(step.name()) && (value == Value.BYTES || value == Value.TEXT)) {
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
                    && step.is("predicate", "", ""));
  }

  /** Whether a transform of unknown behaviour is followed by no cast to a string. */
  boolean mayHideValue() {
    return !endsInText()
        && steps.stream().anyMatch(step -> step.name().contains(".") && !step.isDebeziumsRouter());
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
        .filter(step -> step.get("predicate", "").isEmpty())
        .filter(step -> step.name().contains(".") || (sink && NEED_FIELDS.contains(step.name())))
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
    for (int i = steps.size() - 1; i >= 0 && !steps.get(i).mayChangeHeaders(); i--) {
      Step step = steps.get(i);
      if (takesBytes
          && (step.name().equals("InsertHeader") || step.name().equals("HeaderFrom$Value"))) {
        problems.add(
            Finding.refusal(
                step.prefix + "type",
                step.name()
                    + " adds a header that ByteArrayConverter cannot write, so every record would fail",
                "set header.converter to org.apache.kafka.connect.storage.StringConverter"));
      } else if (step.writesOurHeaders()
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
    return steps.stream()
        .anyMatch(
            step ->
                step.alwaysRuns("ValueToKey")
                    || step.alwaysRuns("HoistField$Key")
                    || (step.alwaysRuns("ToStruct") && !step.is("key.fields", "", "")));
  }

  /** False only if each transform is known to leave the key alone. */
  public boolean maySetKey() {
    return !steps.stream().allMatch(Step::keepsKey);
  }

  /** Whether keys come from the value's fields, and so are no bytes. */
  boolean makesKeysOfFields() {
    return steps.stream().anyMatch(step -> step.name().equals("ValueToKey"))
        && steps.stream().noneMatch(step -> step.name().contains("."));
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
        .filter(step -> !step.isDebeziumsRouter())
        .map(Step::name)
        .filter(name -> name.matches("ValueToKey|(Hoist|Extract)Field\\$Key|.*\\..*"))
        .reduce("", (earlier, later) -> later)
        .matches("ValueToKey|HoistField\\$Key");
  }

  List<Step> steps() {
    return steps;
  }

  record Step(String prefix, ConnectorSettings settings) {

    String get(String key, String fallback) {
      return settings.text(prefix + key, fallback);
    }

    boolean is(String key, String fallback, String value) {
      return get(key, fallback).equalsIgnoreCase(value);
    }

    /** The simple name of a known transform, which Connect takes too; the full one of others. */
    String name() {
      return get("type", "").replace(OURS, "").replace(CONNECTS, "");
    }

    boolean alwaysRuns(String transform) {
      return name().equals(transform) && get("predicate", "").isEmpty();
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
      return mayRoute() || name().contains(".");
    }

    /** False only for those of Kafka's transforms that add none, and for ParseJson. */
    boolean mayAddHeaders() {
      return !name()
          .matches(
              "Filter|(Regex|Timestamp)Router|DropHeaders|ValueToKey|ParseJson|(?!HeaderFrom)\\w+\\$(Key|Value)");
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

    boolean keepsKey() {
      return name().matches("ParseJson|(Extract|Wrap)Payload|Cast\\$Value")
          || ((KEEP_VALUE.contains(name()) || NEED_FIELDS.contains(name()))
              && !name().equals("ValueToKey"));
    }

    boolean keepsValue() {
      return KEEP_VALUE.contains(name()) || name().endsWith("$Key");
    }

    boolean mayChangeHeaders() {
      return name().equals("DropHeaders") || name().contains(".");
    }

    boolean writesOurHeaders() {
      return switch (name()) {
        case "ProjectHeaders", "AnnotateDeadLetter" -> true;
        case "ExtractPayload" -> is("headers", "true", "true");
        case "ReconcileAttempts" -> !is("write", "header", "body");
        case "MeshEvent" -> !is("mode", "validate", "validate");
        default -> false;
      };
    }

    Value apply(Value value) {
      boolean json = value == Value.BYTES || value == Value.TEXT;
      return switch (name()) {
        case "ParseJson" ->
            (get("schema.file", "") + get("schema.json", "")).isEmpty() ? Value.MAP : Value.STRUCT;
        case "ExtractPayload" -> named(get("format", "text"));
        case "ToStruct", "HoistField$Value" -> Value.STRUCT;
        case "WrapPayload" ->
            is("output", "auto", "string")
                ? Value.TEXT
                : is("output", "auto", "bytes") ? Value.BYTES : json ? value : Value.UNKNOWN;
        case "MeshEvent" -> json ? value : Value.UNKNOWN;
        case "InsertField$Value",
            "MaskField$Value",
            "ReplaceField$Value",
            "Flatten$Value",
            "HeaderFrom$Value",
            "Cast$Value" ->
            json ? Value.UNKNOWN : value;
        default -> keepsValue() ? value : Value.UNKNOWN;
      };
    }

    private static Value named(String format) {
      return Stream.of(Value.values())
          .filter(value -> value.name().equalsIgnoreCase(format))
          .findFirst()
          .orElse(Value.UNKNOWN);
    }
  }
}
