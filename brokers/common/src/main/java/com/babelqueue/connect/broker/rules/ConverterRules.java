package com.babelqueue.connect.broker.rules;

import static com.babelqueue.connect.broker.model.Converters.BYTES;
import static com.babelqueue.connect.broker.model.Converters.BYTE_ARRAY;
import static com.babelqueue.connect.broker.model.Converters.ENCODING;
import static com.babelqueue.connect.broker.model.Converters.FRAMING_CONVERTERS;
import static com.babelqueue.connect.broker.model.Converters.KEYS;
import static com.babelqueue.connect.broker.model.Converters.STRING;
import static com.babelqueue.connect.broker.model.Converters.TEXT;
import static com.babelqueue.connect.broker.model.Converters.firstDecoding;
import static com.babelqueue.connect.broker.model.Converters.isGlue;
import static com.babelqueue.connect.broker.model.Converters.isOne;
import static com.babelqueue.connect.broker.model.Converters.isUtf8;
import static com.babelqueue.connect.broker.model.Converters.uses;
import static com.babelqueue.connect.broker.rules.Finding.refusal;
import static com.babelqueue.connect.broker.rules.Finding.warning;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.broker.model.Trait;
import com.babelqueue.connect.broker.model.TransformChain;
import com.babelqueue.connect.broker.model.TransformChain.Step;
import com.babelqueue.connect.broker.model.TransformChain.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds converters that would change bodies, keys or headers between Kafka and a connector, before
 * the first message is damaged (CON-1, CONNECT-10, CONNECT-11). An unset converter counts as wrong,
 * since a stock worker's default writes each body as Base64 inside JSON. Stateless.
 */
public final class ConverterRules {
  private static final String KEY = Keys.KEY_CONVERTER;
  private static final String VALUE = Keys.VALUE_CONVERTER;
  private static final String HEADERS = Keys.HEADER_CONVERTER;

  /** Stands in for a converter that no rule knows. */
  private static final String UNKNOWN = "?";

  /**
   * Converters that produce numbers or booleans; SimpleHeaderConverter does so for any text that
   * resembles one.
   */
  private static final List<String> NUMBER_CONVERTERS =
      List.of(
          "IntegerConverter",
          "LongConverter",
          "ShortConverter",
          "DoubleConverter",
          "FloatConverter",
          "BooleanConverter",
          "SimpleHeaderConverter");

  private ConverterRules() {}

  /**
   * Reports converters that would change what a source writes. If the transforms turn the body into
   * something else, such as a Struct, the value converter must suit that type instead.
   */
  public static List<Finding> source(ConnectorSettings settings) {
    List<Finding> problems = new ArrayList<>();
    List<String> needed = new ArrayList<>();
    if (!settings.transforms().changesBody()) {
      needed.add(VALUE);
      refuse(VALUE, settings, Stream.of(NUMBER_CONVERTERS, FRAMING_CONVERTERS), problems);
    }
    if (uses(settings, VALUE, STRING) && !isUtf8(settings)) {
      problems.add(
          refusal(
              ENCODING,
              "would re-encode the message body",
              "remove this setting, or set it to UTF-8"));
    }
    if (settings.hasKey()) {
      needed.add(KEY);
    }
    require(needed, settings, problems);
    sourceChain(settings, problems);
    return problems;
  }

  private static void sourceChain(ConnectorSettings settings, List<Finding> problems) {
    TransformChain chain = settings.transforms();
    Value value =
        follow(
            chain,
            uses(settings, VALUE, STRING) && !chain.changesBody() ? Value.TEXT : Value.BYTES,
            problems);
    boolean fields = value == Value.MAP || value == Value.STRUCT;
    if (fields && uses(settings, VALUE, BYTE_ARRAY, STRING)) {
      problems.add(
          refusal(
              VALUE,
              "cannot write the map or Struct that the transforms make",
              "use a JSON, Avro or Protobuf converter"));
    } else if (value == Value.TEXT && uses(settings, VALUE, BYTE_ARRAY)) {
      problems.add(
          refusal(
              VALUE,
              "ByteArrayConverter fails on the text that the transforms make",
              "have the transforms write bytes, or use StringConverter"));
    } else if (value == Value.MAP && uses(settings, VALUE, "ProtobufConverter")) {
      problems.add(
          refusal(
              VALUE,
              "ProtobufConverter cannot write a schemaless map",
              "give the transform a JSON Schema"));
    }
    if (chain.makesKeysOfFields() && uses(settings, KEY, BYTE_ARRAY)) {
      problems.add(
          refusal(
              KEY,
              "ByteArrayConverter fails on the keys that ValueToKey makes",
              "use StringConverter or JsonConverter"));
    }
    boolean bytes = uses(settings, HEADERS, BYTE_ARRAY);
    if (bytes || uses(settings, HEADERS, STRING, "SimpleHeaderConverter")) {
      checkHeaders(chain.steps(), bytes, problems);
      String format = settings.text(Keys.HEADERS_FORMAT).toLowerCase(Locale.ROOT);
      if (bytes ? format.equals("text") || format.equals("typed") : format.equals("bytes")) {
        problems.add(
            refusal(
                Keys.HEADERS_FORMAT,
                "header.converter cannot write headers as " + format,
                "set headers.format=auto"));
      }
    }
  }

  private static List<Finding> sinkChain(ConnectorSettings settings) {
    List<Finding> problems = new ArrayList<>();
    if (uses(settings, VALUE, BYTE_ARRAY, STRING)) {
      follow(settings.transforms(), Value.BYTES, problems);
    }
    return problems;
  }

  public static List<Finding> sink(ConnectorSettings settings) {
    List<Finding> problems = sinkChain(settings);
    refuse(VALUE, settings, Stream.of(NUMBER_CONVERTERS), problems);
    require(KEYS, settings, problems);
    refuse(HEADERS, settings, Stream.of(NUMBER_CONVERTERS, List.of("JsonConverter")), problems);
    return problems;
  }

  /**
   * Reports every converter other than ByteArrayConverter, for connectors that write records back
   * to Kafka byte for byte (REI-4, KFK-2, POI-2).
   */
  public static List<Finding> carried(ConnectorSettings settings) {
    List<Finding> problems = sinkChain(settings);
    require(KEYS, settings, problems);
    for (String setting : List.of(KEY, VALUE, HEADERS)) {
      if (settings.has(setting) && !uses(settings, setting, BYTE_ARRAY)) {
        problems.add(
            refusal(
                setting,
                "must be " + BYTES + " on this connector: records are carried byte for byte",
                ""));
      }
    }
    return problems;
  }

  /** Warns of settings that work, but may lose or change records. */
  public static List<Finding> warnings(ConnectorSettings settings) {
    List<Finding> warnings = new ArrayList<>();
    boolean sink = !settings.isSource();
    boolean transforms = settings.has(Keys.TRANSFORMS);
    if (settings.toleratesErrors() && sink) {
      if (!settings.has(Keys.ERRORS_TOPIC) && (transforms || firstDecoding(settings).isPresent())) {
        warnings.add(
            warning(
                Keys.TOLERANCE,
                "errors.tolerance=all skips each record on which a converter or transform fails, as all records do while a schema registry is unavailable",
                "set errors.deadletterqueue.topic.name, or errors.tolerance=none"));
      }
    } else if (settings.toleratesErrors()
        && transforms
        && settings.is(Keys.DROPPED_RECORDS, "settle")) {
      warnings.add(
          warning(
              Keys.DROPPED_RECORDS,
              "On a worker without JMX metrics, a record on which a transform fails looks like a filtered one, and dropped.records=settle acknowledges its message",
              "remove dropped.records to keep the message"));
    }
    if (!sink) {
      glue(settings, warnings);
      ConverterDemands.decimalsWarning(settings).ifPresent(warnings::add);
    } else if (!transforms && !settings.isReinjector()) {
      needlessDecoding(settings).ifPresent(warnings::add);
    }
    if (!sink && uses(settings, VALUE, STRING) && settings.transforms().mayHideValue()) {
      warnings.add(
          warning(
              VALUE,
              "If another project's transform builds its own record with a map or Struct, StringConverter writes that value's toString(), such as {a=1}, and the source cannot notice",
              "Use JsonConverter for such values. For text, end the transforms with Cast$Value and spec=string, so that a map or Struct fails instead"));
    }
    operands(settings, sink, warnings);
    for (String prefix : settings.transforms().endangerDeadLetters(sink)) {
      warnings.add(
          warning(
              prefix + "type",
              prefix + "type also gets dead letters, and may fail on them or change their topic",
              ("To let dead letters bypass the transform, add predicates=dead, predicates.dead.type=org.apache.kafka.connect.transforms.predicates.HasHeaderKey,"
                      + " predicates.dead.name=bq-error-reason, %1$spredicate=dead and %1$snegate=true")
                  .formatted(prefix)));
    }
    for (String prefix : settings.transforms().filterDeadLetters()) {
      warnings.add(
          warning(
              prefix + "type",
              prefix + "type also discards the dead letters that its predicate matches",
              "To keep the dead letters, put the Filter before the transform with behavior=route"));
    }
    return warnings;
  }

  /** Returns the warnings about this project's transforms in another project's connector. */
  public static List<Finding> ofForeign(ConnectorSettings settings) {
    List<Finding> warnings = new ArrayList<>();
    MaskRules.of(settings).forEach(finding -> warnings.add(finding.warningIf(true)));
    if (settings.isSource()) {
      ConverterDemands.decimalsWarning(settings).ifPresent(warnings::add);
      return warnings;
    }
    for (Step step : settings.transforms().steps()) {
      if (step.makesDeadLetters() && !step.isForeign()) {
        String setting = step.prefix() + "behavior";
        warnings.add(
            warning(
                setting,
                "behavior=route only changes a refused record's topic, so another project's sink stores that record and writes no dead letter",
                "For a dead letter, set "
                    + setting
                    + "=fail, errors.tolerance=all and errors.deadletterqueue.topic.name"));
      }
    }
    return warnings;
  }

  /**
   * Returns a note if a sink's value converter may change bodies although no transform needs them
   * decoded.
   */
  private static Optional<Finding> needlessDecoding(ConnectorSettings sink) {
    String change;
    if (uses(sink, VALUE, "JsonConverter") && sink.is(VALUE + ".schemas.enable", "false")) {
      change =
          "JsonConverter parses each body, which changes integers beyond 64 bits and rounds long decimals";
    } else if (uses(sink, VALUE, STRING) && isUtf8(sink)) {
      change =
          "StringConverter replaces the bytes of a body that are not UTF-8, as in Latin-1 or gzip";
    } else {
      return Optional.empty();
    }
    return Optional.of(
        Finding.note(VALUE, change, "To send bodies unchanged, set " + VALUE + "=" + BYTES));
  }

  private static void glue(ConnectorSettings settings, List<Finding> warnings) {
    if (isGlue(settings)) {
      for (String setting : settings.transforms().unionsNotForGlue()) {
        warnings.add(
            warning(
                setting,
                "AWS Glue's converter writes a union as a record, and fails on a second union",
                "set " + setting + "=glue"));
      }
      if (settings.has(VALUE + ".schemaName")) {
        warnings.add(
            warning(
                VALUE + ".schemaName",
                "Dead letters would be registered under this schema name too, which a compatibility rule refuses",
                "remove schemaName so that each topic has its own schema, or set poison.policy=reject and route no records"));
      }
    }
  }

  /**
   * Warns of transforms that get the wrong type of key or value. These are not errors, since such a
   * transform may still work with null keys or a predicate.
   */
  private static void operands(ConnectorSettings settings, boolean sink, List<Finding> warnings) {
    TransformChain chain = settings.transforms();
    Value key = plain(settings, KEY);
    Value value = plain(settings, VALUE);
    if (!sink) {
      key = !settings.hasKey() ? Value.NONE : key == Value.BYTES ? key : Value.TEXT;
      // A final Cast to string turns bytes into Base64, but a source with StringConverter decodes
      // it again, so the value counts as text.
      value =
          value == Value.TEXT && (!chain.changesBody() || chain.endsInText()) ? value : Value.BYTES;
    }
    if (!sink && plain(settings, KEY) != Value.UNKNOWN && chain.endsWithKeyFields()) {
      warnings.add(
          warning(
              KEY,
              "The transforms make a key with fields, which key.converter fails on or writes as Struct{...}",
              "use JsonConverter, or add ExtractField$Key"));
    }
    OperandRules.run(chain, key, value, sink, warnings);
  }

  private static Value plain(ConnectorSettings settings, String converter) {
    return uses(settings, converter, BYTE_ARRAY)
        ? Value.BYTES
        : uses(settings, converter, STRING) ? Value.TEXT : Value.UNKNOWN;
  }

  private static void refuse(
      String setting,
      ConnectorSettings settings,
      Stream<List<String>> harmful,
      List<Finding> problems) {
    String converter = settings.text(setting);

    harmful
        .flatMap(List::stream)
        .filter(name -> isOne(converter, name))
        .findFirst()
        .ifPresent(name ->
            problems.add(
                refusal(setting, name + " would " + damage(setting, name), "use " + BYTES)));
  }

  private static String damage(String setting, String converter) {
    if (setting.equals(HEADERS)) {
      return "change header values that look like numbers or JSON";
    }
    if (NUMBER_CONVERTERS.contains(converter)) {
      return "fail on message bodies or change them";
    }
    return (converter.equals("JsonConverter") ? "Base64-encode" : "re-encode")
        + " the message body, unless the transform ParseJson comes before it";
  }

  /**
   * Returns a converter for a setting that is not set: the first that keeps the data unchanged, and
   * to which no rule objects. Empty if the transforms need another.
   */
  static Optional<String> suitable(ConnectorSettings settings, String setting) {
    List<Finding> anyway = objections(settings, setting, UNKNOWN);
    return Stream.of(BYTES, TEXT)
        .filter(converter -> anyway.containsAll(objections(settings, setting, converter)))
        .findFirst();
  }

  private static List<Finding> objections(
      ConnectorSettings settings, String setting, String converter) {
    Map<String, String> values = new HashMap<>(settings.asMap());
    KEYS.stream().filter(key -> !settings.has(key)).forEach(key -> values.put(key, UNKNOWN));
    values.put(setting, converter);
    ConnectorSettings tried = new ConnectorSettings(values);
    List<Finding> found = warnings(tried);
    found.addAll(tried.isSource() ? source(tried) : sink(tried));
    return found;
  }

  /** Reports the first missing converter. Validation adds the lines for all of them. */
  private static void require(
      List<String> needed, ConnectorSettings settings, List<Finding> problems) {
    needed.stream()
        .filter(setting -> !settings.has(setting))
        .findFirst()
        .ifPresent(setting ->
            problems.add(
                refusal(
                    setting,
                    setting + " is not set, and the worker's default converter may change the data",
                    "")));
  }

  /**
   * Returns the value's type after the transforms.
   *
   * @param problems receives a refusal for each transform that cannot work on its input
   */
  private static Value follow(TransformChain chain, Value first, List<Finding> problems) {
    Value value = first;
    for (Step step : chain.steps()) {
      if (step.has(Trait.NEEDS_FIELDS) && (value == Value.BYTES || value == Value.TEXT)) {
        problems.add(
            refusal(
                step.prefix() + "type",
                step.name() + " needs a map or Struct and would fail on every record",
                "put " + TransformChain.OUR_PACKAGE + "ParseJson before it"));
      }
      value = step.apply(value);
    }
    return value;
  }

  /** Reports transforms whose headers the converter cannot write. */
  private static void checkHeaders(List<Step> steps, boolean takesBytes, List<Finding> problems) {
    // Iterates backwards, since a later transform may drop or convert the headers.
    for (int i = steps.size() - 1; i >= 0 && !steps.get(i).has(Trait.MAY_DROP_HEADERS); i--) {
      Step step = steps.get(i);
      if (takesBytes && step.has(Trait.ADDS_TYPED_HEADER)) {
        problems.add(
            refusal(
                step.prefix() + "type",
                step.name()
                    + " adds a header that ByteArrayConverter cannot write, so every record would fail",
                "set header.converter to org.apache.kafka.connect.storage.StringConverter"));
      } else if (step.has(Trait.ADDS_OUR_HEADERS)
          && step.is("header.type", "string", "bytes") != takesBytes) {
        String setting = step.prefix() + "header.type";
        problems.add(
            refusal(
                setting,
                step.name()
                    + " writes headers of a type that header.converter "
                    + (takesBytes ? "fails on" : "would garble"),
                "set " + setting + (takesBytes ? "=bytes" : "=string")));
      }
    }
  }
}
