package com.babelqueue.connect.broker.model;

import com.babelqueue.connect.transforms.ParsedSchema;
import java.text.SimpleDateFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TimeZone;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Says what a connector's transforms do to a record's key, value, headers and topic. The effect of
 * a transform that is neither ours nor Connect's counts as unknown. Immutable.
 */
public final class TransformChain {

  /** The type of a key or value between two transforms. */
  public enum Value {
    NONE,
    BYTES,
    TEXT,
    MAP,
    STRUCT,
    UNKNOWN
  }

  public static final String OUR_PACKAGE = "com.babelqueue.connect.transforms.";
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
  public boolean mayHideValue() {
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

  /**
   * Returns a function from a topic to its name after all transforms. Its result is empty unless
   * each transform that may change the topic is a RegexRouter without a predicate.
   */
  public Function<String, Optional<String>> finalTopics() {
    List<Step> routers = steps.stream().filter(Step::mayChangeTopic).toList();
    if (!routers.stream().allMatch(step -> step.alwaysRuns("RegexRouter"))) {
      return topic -> Optional.empty();
    }
    return topic -> {
      String name = topic;
      for (Step router : routers) {
        name = router.renamed(name).orElse(name);
      }
      return Optional.of(name);
    };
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
  public List<String> endangerDeadLetters(boolean sink) {
    return afterRouting()
        .filter(step -> !step.has("predicate"))
        .filter(step -> step.isForeign() || (sink && step.has(Trait.NEEDS_FIELDS)))
        .map(Step::prefix)
        .toList();
  }

  /** Returns the prefixes of the filters that may drop an earlier transform's dead letters. */
  public List<String> filterDeadLetters() {
    return afterRouting()
        .filter(step -> step.name().equals("Filter") && !step.filtersByContent())
        .map(Step::prefix)
        .toList();
  }

  private Stream<Step> afterRouting() {
    return steps.stream().dropWhile(step -> !step.makesDeadLetters()).skip(1);
  }

  /**
   * Returns the first transform that masks or removes data, or else the first whose effect is
   * unknown.
   */
  public Optional<Step> firstMasking() {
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
  public boolean makesKeysOfFields() {
    return steps.stream().anyMatch(step -> step.name().equals("ValueToKey"))
        && steps.stream().noneMatch(Step::isForeign);
  }

  /**
   * Returns the keys of ParseJson's {@code schema.unions} settings whose union format does not suit
   * AWS Glue's converter.
   */
  public List<String> unionsNotForGlue() {
    return steps.stream()
        .filter(step ->
            step.name().equals("ParseJson")
                && step.is("schema.types", "", "full")
                && !step.is("schema.unions", "", "glue"))
        .map(step -> step.prefix + "schema.unions")
        .toList();
  }

  /** Whether a ParseJson's schema has decimals. */
  public boolean makesDecimals() {
    return steps.stream()
        .filter(step -> step.name().equals("ParseJson"))
        .flatMap(step -> step.parsedSchema().stream())
        .anyMatch(ParsedSchema::hasDecimals);
  }

  /** Whether a ParseJson's schema cannot be read here, and is of a kind that can have decimals. */
  public boolean mayMakeDecimals() {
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

  public boolean endsWithKeyFields() {
    return steps.stream()
        .filter(step -> step.has(Trait.GIVES_KEY_FIELDS) || step.has(Trait.MAY_TAKE_KEY_FIELDS))
        .map(step -> step.has(Trait.GIVES_KEY_FIELDS))
        .reduce(false, (earlier, later) -> later);
  }

  public List<Step> steps() {
    return steps;
  }

  /** One transform or predicate, whose settings start with the prefix. */
  public record Step(String prefix, ConnectorSettings settings) {

    public String get(String key, String fallback) {
      return settings.text(prefix + key, fallback);
    }

    public boolean has(String key) {
      return settings.has(prefix + key);
    }

    public boolean has(Trait trait) {
      return Trait.of(this, Value.UNKNOWN).traits().contains(trait);
    }

    public boolean is(String key, String fallback, String value) {
      return get(key, fallback).equalsIgnoreCase(value);
    }

    /** The transform's class name, without the package if the transform is ours or Kafka's. */
    public String name() {
      return get("type", "").replace(OUR_PACKAGE, "").replace(KAFKA_PACKAGE, "");
    }

    /** Whether this transform is neither ours nor Kafka's, by its class name or its alias. */
    public boolean isForeign() {
      return !KNOWN.matcher(name()).matches();
    }

    /** Whether this transform may do anything to a record. A placeholder as type is not judged. */
    public boolean hasUnknownEffect() {
      return isForeign() && !isDebeziumsRouter() && !settings.isUnknown(prefix + "type");
    }

    public boolean alwaysRuns(String transform) {
      return name().equals(transform) && !has("predicate");
    }

    /** Whether this transform or predicate of ours reads or writes envelopes. */
    public boolean isForEnvelopes() {
      return name().matches(FOR_ENVELOPES + "|IsAcceptable|IsDeadLettered|UrnMatches");
    }

    /** Whether this transform is known to mask or remove data. */
    public boolean masks() {
      return name().matches("MaskField\\$(Key|Value)") || !maskKeys().isEmpty();
    }

    public String whatItHides() {
      return "what " + name() + (masks() ? " masks or removes" : " may mask or remove");
    }

    /** Returns the keys with which this transform selects the value's fields to mask or remove. */
    public List<String> maskKeys() {
      Stream<String> keys =
          switch (name()) {
            case "MaskField$Value" -> Stream.of("fields");
            case "ReplaceField$Value" -> Stream.of("exclude", "blacklist", "include", "whitelist");
            default -> Stream.empty();
          };
      return keys.filter(this::has).toList();
    }

    public boolean readsTimestamp() {
      return name().equals("TimestampRouter")
          || (name().matches("InsertField\\$(Key|Value)") && has("timestamp.field"));
    }

    public boolean hasSchema() {
      return has("schema.file") || has("schema.json");
    }

    /** Returns the schema that this ParseJson makes; empty if it has none that can be read here. */
    public Optional<ParsedSchema> parsedSchema() {
      return ParsedSchema.of(settings.withPrefix(prefix));
    }

    public boolean mayRoute() {
      return name().matches(".*(Rout|Topic).*");
    }

    public boolean filtersByContent() {
      return name().equals("Filter") && predicate().name().equals("ContentMatches");
    }

    public Step predicate() {
      return new Step("predicates." + get("predicate", "") + ".", settings);
    }

    /** Whether none of this step's settings comes from a config provider. */
    public boolean isKnown() {
      return !settings.hasUnknownUnder(prefix);
    }

    public boolean mayChangeTopic() {
      return mayRoute() || isForeign();
    }

    public boolean makesDeadLetters() {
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

    public boolean isDebeziumsRouter() {
      return name().matches("io\\.debezium\\.transforms\\.(ByLogicalTable|ToLogicalTopic)Router");
    }

    public Value apply(Value value) {
      return Trait.of(this, value).result();
    }
  }
}
