package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.ConfigErrors;
import com.babelqueue.connect.broker.rules.TransformChain.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds converters that would change bodies, keys or headers between Kafka and a connector, before
 * the first message is damaged (CON-1, CONNECT-10, CONNECT-11). One that is left to the worker
 * deserves no more trust than a wrong one: a stock worker's writes each body as Base64 into a frame
 * of JSON. Stateless.
 */
public final class ConverterCheck {
  private static final String KEY = "key.converter";
  private static final String VALUE = "value.converter";
  private static final String HEADERS = "header.converter";
  private static final String FORMAT = "message.format";

  private static final String BYTES = "org.apache.kafka.connect.converters.ByteArrayConverter";

  /** They make one number or truth value of what they read, and of text that looks like one. */
  private static final List<String> NUMBERS =
      List.of(
          "IntegerConverter",
          "LongConverter",
          "ShortConverter",
          "DoubleConverter",
          "FloatConverter",
          "BooleanConverter",
          "SimpleHeaderConverter");

  /** They write bytes in a form of their own. */
  private static final List<String> FRAMES =
      List.of("JsonConverter", "AvroConverter", "ProtobufConverter", "JsonSchemaConverter");

  private static final String ENCODING = VALUE + ".converter.encoding";
  private static final String BYTE_ARRAY = "ByteArrayConverter";
  private static final String STRING = "StringConverter";

  private ConverterCheck() {}

  /**
   * Reports what would change what a source writes. The body's converter is the user's own choice
   * where the connector's transforms make something else of the body, such as a Struct.
   *
   * @param props the settings as posted
   * @param hasKey whether records get a key
   * @param problems takes one message per key at fault
   */
  public static void source(Map<String, String> props, boolean hasKey, ConfigErrors problems) {
    List<String> needed = new ArrayList<>();
    if (!changesBodies(props)) {
      needed.add(VALUE);
      refuse(VALUE, props, Stream.of(NUMBERS, FRAMES), problems);
    }
    String encoding = props.getOrDefault(ENCODING, "UTF-8").strip();
    if (uses(props, VALUE, STRING) && !encoding.matches("(?i)UTF-?8")) {
      problems.add(ENCODING, "would re-encode the message body; remove it, or set UTF-8");
    }
    if (hasKey) {
      needed.add(KEY);
    }
    require(needed, props, problems);
    sourceChain(props, problems::add);
  }

  /** Whether a transform may make something else of the body, such as a Struct. */
  public static boolean changesBodies(Map<String, String> props) {
    return new TransformChain(props).changesBody();
  }

  private static void sourceChain(Map<String, String> props, BiConsumer<String, String> problems) {
    TransformChain chain = new TransformChain(props);
    Value value =
        chain.follow(
            uses(props, VALUE, STRING) && !chain.changesBody() ? Value.TEXT : Value.BYTES,
            problems);
    boolean fields = value == Value.MAP || value == Value.STRUCT;
    if (fields && uses(props, VALUE, BYTE_ARRAY, STRING)) {
      problems.accept(
          VALUE,
          "cannot write the map or Struct that the transforms make; use a JSON, Avro or Protobuf converter");
    } else if (value == Value.TEXT && uses(props, VALUE, BYTE_ARRAY)) {
      problems.accept(
          VALUE,
          "ByteArrayConverter fails on the text that the transforms make; have them write bytes, or use StringConverter");
    } else if (value == Value.MAP && uses(props, VALUE, "ProtobufConverter")) {
      problems.accept(
          VALUE,
          "ProtobufConverter cannot write a schemaless map; give the transform a JSON Schema");
    }
    if (chain.makesKeysOfFields() && uses(props, KEY, BYTE_ARRAY)) {
      problems.accept(
          KEY,
          "ByteArrayConverter fails on the keys that ValueToKey makes; use StringConverter or JsonConverter");
    }
    boolean bytes = uses(props, HEADERS, BYTE_ARRAY);
    if (bytes || uses(props, HEADERS, STRING, "SimpleHeaderConverter")) {
      chain.checkHeaders(bytes, problems);
      String format = props.getOrDefault("headers.format", "").strip().toLowerCase(Locale.ROOT);
      if (bytes ? format.equals("text") || format.equals("typed") : format.equals("bytes")) {
        problems.accept(
            "headers.format",
            "header.converter cannot write headers as " + format + "; set headers.format=auto");
      }
    }
  }

  private static void sinkChain(Map<String, String> props, ConfigErrors problems) {
    if (uses(props, VALUE, BYTE_ARRAY, STRING)) {
      new TransformChain(props).follow(Value.BYTES, problems::add);
    }
  }

  private static boolean uses(Map<String, String> props, String setting, String... converters) {
    return Stream.of(converters)
        .anyMatch(name -> isOne(props.getOrDefault(setting, "").strip(), name));
  }

  /**
   * Reports what would change what a sink reads.
   *
   * @param props the settings as posted
   * @param problems takes one message per key at fault
   */
  public static void sink(Map<String, String> props, ConfigErrors problems) {
    sinkChain(props, problems);
    refuse(VALUE, props, Stream.of(NUMBERS), problems);
    require(List.of(VALUE, KEY, HEADERS), props, problems);
    refuse(HEADERS, props, Stream.of(NUMBERS, List.of("JsonConverter")), problems);
  }

  /**
   * Reports every converter but the one that leaves key, value and headers as they are, for
   * connectors that write records to Kafka again byte for byte (REI-4, KFK-2, POI-2).
   *
   * @param props the settings as posted
   * @param problems takes one message per key at fault
   */
  public static void carried(Map<String, String> props, ConfigErrors problems) {
    sinkChain(props, problems);
    require(List.of(VALUE, KEY, HEADERS), props, problems);
    for (String setting : List.of(KEY, VALUE, HEADERS)) {
      if (!isMissing(setting, props) && !uses(props, setting, BYTE_ARRAY)) {
        problems.add(
            setting, "must be " + BYTES + " on this connector: records are carried byte for byte");
      }
    }
  }

  /**
   * The first setting whose converter hands a sink something else than the record's bytes, so that
   * only Connect can still write that record to Kafka.
   */
  public static Optional<String> firstDecoding(Map<String, String> props) {
    return Stream.of(VALUE, KEY, HEADERS)
        .filter(setting -> !isMissing(setting, props) && !uses(props, setting, BYTE_ARRAY))
        .findFirst();
  }

  /** Whether the value converter has a format of its own, such as Avro, even for bytes. */
  public static boolean isTyped(Map<String, String> props) {
    // Without transforms, an unknown converter writes dead letters as it writes all other records.
    return !isMissing(VALUE, props)
        && !uses(props, VALUE, BYTE_ARRAY, STRING)
        && (changesBodies(props) || uses(props, VALUE, FRAMES.toArray(String[]::new)));
  }

  /**
   * Whether a setting names a converter: its class, or what Connect takes for that too, such as
   * JsonConverter and Json.
   *
   * @param setting the value, stripped
   * @param converter the class's simple name
   */
  public static boolean isOne(String setting, String converter) {
    return setting.endsWith(converter)
        || converter.equals(setting + "Converter")
        || converter.equals(setting + "HeaderConverter");
  }

  /**
   * Whether the value converter may be one that writes the address of bytes, as StringConverter
   * does.
   */
  public static boolean mayWriteAddresses(Map<String, String> props) {
    return !uses(props, VALUE, BYTE_ARRAY) && !uses(props, VALUE, FRAMES.toArray(String[]::new));
  }

  /** Whether the value converter is AWS Glue's for Avro, which writes nothing but records. */
  public static boolean isGlue(Map<String, String> props) {
    return uses(props, VALUE, "AWSKafkaAvroConverter");
  }

  /** Whether Connect drops a record on which a transform, a converter or Kafka fails. */
  public static boolean toleratesErrors(Map<String, String> props) {
    return props.getOrDefault("errors.tolerance", "").strip().equalsIgnoreCase("all");
  }

  /** What works and may still cost records, by setting. */
  public static Map<String, String> warnings(Map<String, String> props) {
    Map<String, String> warnings = new LinkedHashMap<>();
    boolean sink = props.containsKey("topics") || props.containsKey("topics.regex");
    boolean transforms = !isMissing("transforms", props);
    if (toleratesErrors(props) && sink) {
      if (isMissing("errors.deadletterqueue.topic.name", props)
          && (transforms || firstDecoding(props).isPresent())) {
        warnings.put(
            "errors.tolerance",
            "errors.tolerance=all skips each record on which a converter or transform fails, as all do"
                + " while a schema registry is unavailable; set errors.deadletterqueue.topic.name, or errors.tolerance=none");
      }
    } else if (toleratesErrors(props)
        && transforms
        && props.getOrDefault("dropped.records", "").strip().equalsIgnoreCase("settle")) {
      warnings.put(
          "dropped.records",
          "On a worker without JMX metrics, a record on which a transform fails looks like a filtered"
              + " one, and dropped.records=settle acknowledges its message; remove that setting to keep it");
    }
    if (!sink) {
      registries(props, warnings::put);
    }
    if (!sink && uses(props, VALUE, STRING) && new TransformChain(props).mayHideValue()) {
      warnings.put(
          VALUE,
          "If another project's transform builds its own record with a map or Struct, StringConverter"
              + " writes Java's text for it, such as {a=1}, and the source cannot notice. Use"
              + " JsonConverter for such values. For text, end the transforms with Cast$Value and"
              + " spec=string, so that a map or Struct fails instead");
    }
    operands(props, sink, warnings::put);
    for (String prefix : new TransformChain(props).endangerDeadLetters(sink)) {
      warnings.put(
          prefix + "type",
          ("%1$stype also gets dead letters, and may fail on them or change their topic. To let them pass, add"
                  + " predicates=dead, predicates.dead.type=org.apache.kafka.connect.transforms.predicates.HasHeaderKey,"
                  + " predicates.dead.name=bq-error-reason, %1$spredicate=dead and %1$snegate=true")
              .formatted(prefix));
    }
    for (String prefix : new TransformChain(props).filterDeadLetters()) {
      warnings.put(
          prefix + "type",
          prefix
              + "type also discards the dead letters that its predicate matches. To keep them, put it before the transform with behavior=route");
    }
    return warnings;
  }

  private static void registries(Map<String, String> props, BiConsumer<String, String> warnings) {
    if (uses(props, VALUE, "ProtobufConverter")
        && isMissing(VALUE + ".optional.for.nullables", props)
        && isMissing(VALUE + ".wrapper.for.nullables", props)) {
      warnings.accept(
          VALUE,
          "ProtobufConverter writes null as 0 or an empty string, also in the unused branches of a union; set value.converter.optional.for.nullables=true");
    }
    if (isGlue(props)) {
      for (String setting : new TransformChain(props).unionsNotForGlue()) {
        warnings.accept(
            setting,
            "AWS Glue's converter writes a union as a record, and fails on a second one; set "
                + setting
                + "=glue");
      }
      if (!isMissing(VALUE + ".schemaName", props)) {
        warnings.accept(
            VALUE + ".schemaName",
            "Dead letters would be registered under this name too, which a compatibility rule refuses; remove it so that each topic has its own schema, or set poison.policy=reject and route no records");
      }
    }
  }

  /** Null keys and predicates let these transforms work, so validation cannot refuse them. */
  private static void operands(
      Map<String, String> props, boolean sink, BiConsumer<String, String> warnings) {
    TransformChain chain = new TransformChain(props);
    Value key = plain(props, KEY);
    Value value = plain(props, VALUE);
    if (!sink) {
      boolean keyless = props.getOrDefault("kafka.key", "none").strip().equalsIgnoreCase("none");
      key = keyless ? Value.NONE : key == Value.BYTES ? key : Value.TEXT;
      // For StringConverter, a source undoes the Base64 of a cast.
      value =
          value == Value.TEXT && (!chain.changesBody() || chain.endsInText()) ? value : Value.BYTES;
    }
    if (!sink && plain(props, KEY) != Value.UNKNOWN && chain.endsWithKeyFields()) {
      warnings.accept(
          KEY,
          "The transforms make a key with fields, which key.converter fails on or writes as Struct{...}; use JsonConverter, or add ExtractField$Key");
    }
    OperandCheck.run(chain, key, value, sink, warnings);
  }

  private static Value plain(Map<String, String> props, String converter) {
    return uses(props, converter, BYTE_ARRAY)
        ? Value.BYTES
        : uses(props, converter, STRING) ? Value.TEXT : Value.UNKNOWN;
  }

  private static void refuse(
      String setting,
      Map<String, String> props,
      Stream<List<String>> harmful,
      ConfigErrors problems) {
    String converter = props.getOrDefault(setting, "").strip();

    harmful
        .flatMap(List::stream)
        .filter(name -> isOne(converter, name))
        .findFirst()
        .ifPresent(
            name ->
                problems.add(setting, name + " would " + damage(setting, name) + "; use " + BYTES));
  }

  private static String damage(String setting, String converter) {
    if (setting.equals(HEADERS)) {
      return "change header values that look like numbers or JSON";
    }
    if (NUMBERS.contains(converter)) {
      return "fail on message bodies or change them";
    }
    return (converter.equals("JsonConverter") ? "Base64-encode" : "re-encode")
        + " the message body, unless the transform ParseJson comes before it";
  }

  private static boolean isMissing(String setting, Map<String, String> props) {
    return props.getOrDefault(setting, "").isBlank();
  }

  /** One error with all that a first connector lacks, ending in the JSON to paste. */
  private static void require(
      List<String> needed, Map<String, String> props, ConfigErrors problems) {
    String lacking =
        Stream.concat(
                Stream.of(KEY, VALUE, HEADERS)
                    .filter(one -> isMissing(one, props))
                    .map(one -> "\"%s\": \"%s\"".formatted(one, BYTES)),
                lackingFormat(props).stream())
            .collect(Collectors.joining(", "));
    needed.stream()
        .filter(setting -> isMissing(setting, props))
        .findFirst()
        .ifPresent(
            setting ->
                problems.add(
                    setting,
                    setting
                        + " is not set, and the worker's default converter may change the data; add "
                        + lacking));
  }

  /** The JSON that lets ordinary messages through, for a source or sink that names no format. */
  public static Optional<String> lackingFormat(Map<String, String> props) {
    boolean bridge = props.getOrDefault("connector.class", "").matches("(?!.*Reinject).+");
    return bridge && isMissing(FORMAT, props)
        ? Optional.of("\"" + FORMAT + "\": \"auto\"")
        : Optional.empty();
  }
}
