package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.transforms.ParsedSchema;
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
 * Follows a record's value and headers through the known transforms, ours and Connect's, to find
 * transforms that would fail on or garble every record. The output of any other transform counts as
 * unknown. Immutable.
 */
public final class TransformChain {

  enum Value {
    NONE,
    BYTES,
    TEXT,
    MAP,
    STRUCT,
    UNKNOWN
  }

  private static final String OUR_PACKAGE = "com.babelqueue.connect.transforms.";
  private static final String KAFKA_PACKAGE = "org.apache.kafka.connect.transforms.";

  /** Our transforms that read or write envelopes. */
  private static final String FOR_ENVELOPES =
      "AnnotateDeadLetter|(Extract|Validate|Wrap)Payload|MeshEvent|(Normalize|Validate)Envelope|ProjectHeaders"
          + "|ReconcileAttempts|RouteByUrn|SchemaVersionGate";

  /** The names of all our transforms, and of Kafka's. */
  private static final Pattern KNOWN =
      Pattern.compile(
          FOR_ENVELOPES
              + "|ParseJson|ToStruct|Filter|(Regex|Timestamp)Router|DropHeaders|InsertHeader|ValueToKey"
              + "|(Cast|Flatten|HeaderFrom|SetSchemaMetadata|TimestampConverter|(Extract|Hoist|Insert|Mask|Replace)Field)\\$(Key|Value)");

  private final List<Step> steps;

  TransformChain(ConnectorSettings settings) {
    steps =
        settings.list(Keys.TRANSFORMS).stream()
            .map(alias -> new Step("transforms." + alias + ".", settings))
            .filter(step -> step.has("type"))
            .toList();
  }

  /**
   * Whether the transforms may replace the message body with another kind of value, such as a
   * Struct.
   */
  public boolean changesBody() {
    return steps.stream()
        .anyMatch(step -> !step.has(Trait.KEEPS_VALUE) && !step.has(Trait.WRITES_JSON));
  }

  /**
   * Returns the value's type after the chain.
   *
   * @param problems receives a refusal for each transform that cannot work on its input
   */
  Value follow(Value first, List<Finding> problems) {
    Value value = first;
    for (Step step : steps) {
      if (step.has(Trait.NEEDS_FIELDS) && (value == Value.BYTES || value == Value.TEXT)) {
        problems.add(
            Finding.refusal(
                step.prefix + "type",
                step.name() + " needs a map or Struct and would fail on every record",
                "put " + OUR_PACKAGE + "ParseJson before it"));
      }
      value = step.apply(value);
    }
    return value;
  }

  /** Whether the last transform casts every value to a string. */
  public boolean endsInText() {
    return steps.stream()
        .skip(Math.max(0, steps.size() - 1))
        .anyMatch(step ->
            step.name().equals("Cast$Value")
                && step.is("spec", "", "string")
                && !step.has("predicate"));
  }

  /**
   * Whether an unknown transform may change the value, and the chain does not end with a cast to
   * string.
   */
  boolean mayHideValue() {
    return !endsInText()
        && steps.stream().anyMatch(step -> step.isForeign() && !step.isDebeziumsRouter());
  }

  /**
   * Returns a topic's name after each RegexRouter that renames it. Routers with a predicate are
   * ignored.
   */
  public List<String> renamesOf(String topic) {
    return renamesBy(topic, Step::renamed);
  }

  /**
   * Like {@link #renamesOf(String)}, but also applies TimestampRouters for a record of this time.
   */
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
   * Returns the prefixes of the transforms that get an earlier transform's dead letters, and may
   * fail on them or change their topic. A source already protects its dead letters from Connect's
   * transforms.
   */
  List<String> endangerDeadLetters(boolean sink) {
    return afterRouting()
        .filter(step -> !step.has("predicate"))
        .filter(step -> step.isForeign() || (sink && step.has(Trait.NEEDS_FIELDS)))
        .map(Step::prefix)
        .toList();
  }

  /** Returns the prefixes of the filters that may drop an earlier transform's dead letters. */
  List<String> filterDeadLetters() {
    return afterRouting()
        .filter(step -> step.name().equals("Filter") && !step.filtersByContent())
        .map(Step::prefix)
        .toList();
  }

  private Stream<Step> afterRouting() {
    return steps.stream().dropWhile(step -> !step.makesDeadLetters()).skip(1);
  }

  /** Reports transforms whose headers the converter cannot write. */
  void checkHeaders(boolean takesBytes, List<Finding> problems) {
    // Iterates backwards, since a later transform may drop or convert the headers.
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

  /**
   * Returns the first transform that masks or removes data, or else the first whose effect is
   * unknown.
   */
  Optional<Step> firstMasking() {
    return steps.stream()
        .filter(Step::masks)
        .findFirst()
        .or(() -> steps.stream().filter(Step::hasUnknownEffect).findFirst());
  }

  public boolean setsKey() {
    return steps.stream().anyMatch(step -> step.has(Trait.SETS_KEY) && !step.has("predicate"));
  }

  /** Whether a transform may change the key; false only if each is known to keep it. */
  public boolean maySetKey() {
    return !steps.stream().allMatch(step -> step.has(Trait.KEEPS_KEY));
  }

  /** Whether keys are built from the value's fields, and so are not bytes. */
  boolean makesKeysOfFields() {
    return steps.stream().anyMatch(step -> step.name().equals("ValueToKey"))
        && steps.stream().noneMatch(Step::isForeign);
  }

  /**
   * Returns the keys of ParseJson's {@code schema.unions} settings whose union format does not suit
   * AWS Glue's converter.
   */
  List<String> unionsNotForGlue() {
    return steps.stream()
        .filter(step ->
            step.name().equals("ParseJson")
                && step.is("schema.types", "", "full")
                && !step.is("schema.unions", "", "glue"))
        .map(step -> step.prefix + "schema.unions")
        .toList();
  }

  /** Whether a ParseJson's schema has decimals. */
  boolean makesDecimals() {
    return steps.stream()
        .filter(step -> step.name().equals("ParseJson"))
        .flatMap(step -> step.parsedSchema().stream())
        .anyMatch(ParsedSchema::hasDecimals);
  }

  /** Whether a ParseJson's schema cannot be read here, and is of a kind that can have decimals. */
  boolean mayMakeDecimals() {
    return steps.stream()
        .filter(step -> step.name().equals("ParseJson"))
        .filter(step ->
            step.is("schema.types", "", "full") || step.get("schema.file", "").endsWith(".avsc"))
        .anyMatch(step -> step.parsedSchema().isEmpty());
  }

  /** Whether a transform's name suggests that it changes every record's topic. */
  public boolean renames() {
    return steps.stream().anyMatch(step -> step.name().matches(".*(Router|Topic)(\\$\\w+)?"));
  }

  /** Whether a transform's name suggests that it changes the topic of some or all records. */
  public boolean mayRoute() {
    return steps.stream().anyMatch(Step::mayRoute);
  }

  /** Whether each transform is known to leave the topic of ordinary records alone. */
  public boolean keepsTopic() {
    return steps.stream().noneMatch(Step::mayChangeTopic);
  }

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

    /** The transform's class name, without the package if the transform is ours or Kafka's. */
    String name() {
      return get("type", "").replace(OUR_PACKAGE, "").replace(KAFKA_PACKAGE, "");
    }

    /** Whether this transform is neither ours nor Kafka's, by its class name or its alias. */
    boolean isForeign() {
      return !KNOWN.matcher(name()).matches();
    }

    /** Whether this transform may do anything to a record. A placeholder as type is not judged. */
    boolean hasUnknownEffect() {
      return isForeign() && !isDebeziumsRouter() && !settings.isUnknown(prefix + "type");
    }

    boolean alwaysRuns(String transform) {
      return name().equals(transform) && !has("predicate");
    }

    /** Whether this transform or predicate of ours reads or writes envelopes. */
    boolean isForEnvelopes() {
      return name().matches(FOR_ENVELOPES + "|IsAcceptable|IsDeadLettered|UrnMatches");
    }

    /** Whether this transform is known to mask or remove data. */
    boolean masks() {
      return name().matches("MaskField\\$(Key|Value)") || !maskKeys().isEmpty();
    }

    String whatItHides() {
      return "what " + name() + (masks() ? " masks or removes" : " may mask or remove");
    }

    /** Returns the keys with which this transform selects the value's fields to mask or remove. */
    List<String> maskKeys() {
      Stream<String> keys =
          switch (name()) {
            case "MaskField$Value" -> Stream.of("fields");
            case "ReplaceField$Value" -> Stream.of("exclude", "blacklist", "include", "whitelist");
            default -> Stream.empty();
          };
      return keys.filter(this::has).toList();
    }

    boolean readsTimestamp() {
      return name().equals("TimestampRouter")
          || (name().matches("InsertField\\$(Key|Value)") && has("timestamp.field"));
    }

    boolean hasSchema() {
      return has("schema.file") || has("schema.json");
    }

    /** Returns the schema that this ParseJson makes; empty if it has none that can be read here. */
    Optional<ParsedSchema> parsedSchema() {
      return ParsedSchema.of(settings.withPrefix(prefix));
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

    /** Whether none of this step's settings comes from a config provider. */
    boolean isKnown() {
      return !settings.hasUnknownUnder(prefix);
    }

    boolean mayChangeTopic() {
      return mayRoute() || isForeign();
    }

    boolean makesDeadLetters() {
      return is("behavior", "", "route");
    }

    /** Returns the topic's new name if this is a RegexRouter that renames it for every record. */
    Optional<String> renamed(String topic) {
      if (!alwaysRuns("RegexRouter")) {
        return Optional.empty();
      }
      Matcher name = Pattern.compile(get("regex", "")).matcher(topic);
      return name.matches()
          ? Optional.of(name.replaceFirst(get("replacement", "")))
          : Optional.empty();
    }

    /**
     * Like {@link #renamed(String)}, but also applies a TimestampRouter for a record of this time.
     */
    Optional<String> renamed(String topic, long timestamp) {
      return alwaysRuns("TimestampRouter") ? Optional.of(dated(topic, timestamp)) : renamed(topic);
    }

    /** Returns the topic's name after this TimestampRouter. */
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
