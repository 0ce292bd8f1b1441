package com.babelqueue.connect.broker.model;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Says what a connector's converters do to bodies, keys and headers. Stateless. */
public final class Converters {
  private static final String VALUE = Keys.VALUE_CONVERTER;

  /** The keys of a connector's converters. */
  public static final List<String> KEYS = List.of(VALUE, Keys.KEY_CONVERTER, Keys.HEADER_CONVERTER);

  public static final String BYTES = "org.apache.kafka.connect.converters.ByteArrayConverter";

  public static final String TEXT = "org.apache.kafka.connect.storage.StringConverter";

  /** Converters that wrap bytes in a format of their own. */
  public static final List<String> FRAMING_CONVERTERS =
      List.of("JsonConverter", "AvroConverter", "ProtobufConverter", "JsonSchemaConverter");

  public static final String ENCODING = VALUE + ".converter.encoding";

  public static final String BYTE_ARRAY = "ByteArrayConverter";

  public static final String STRING = "StringConverter";

  private Converters() {}

  /**
   * Whether a setting names a converter by its class or by a Connect alias, such as JsonConverter
   * or Json.
   *
   * @param setting the value, stripped
   * @param converter the class's simple name
   */
  public static boolean isOne(String setting, String converter) {
    return setting.endsWith(converter)
        || converter.equals(setting + "Converter")
        || converter.equals(setting + "HeaderConverter");
  }

  public static boolean uses(ConnectorSettings settings, String setting, String... converters) {
    return Stream.of(converters).anyMatch(name -> isOne(settings.text(setting), name));
  }

  /**
   * Returns the first converter setting that decodes a sink's records. The sink then lacks the
   * original bytes, so only Connect can write such a record back to Kafka.
   */
  public static Optional<String> firstDecoding(ConnectorSettings settings) {
    return KEYS.stream()
        .filter(setting -> settings.has(setting) && !uses(settings, setting, BYTE_ARRAY))
        .findFirst();
  }

  /**
   * Whether the value converter wraps even byte arrays in its own format, as an Avro converter
   * does.
   */
  public static boolean isTyped(ConnectorSettings settings) {
    // An unknown converter is assumed to wrap bytes only if transforms change the body. Otherwise
    // that converter already receives bytes for ordinary records, as well as for dead letters.
    return settings.has(VALUE)
        && !uses(settings, VALUE, BYTE_ARRAY, STRING)
        && (settings.transforms().changesBody()
            || uses(settings, VALUE, FRAMING_CONVERTERS.toArray(String[]::new)));
  }

  /**
   * Whether the value converter may write a byte array's {@code toString()}, as StringConverter
   * does.
   */
  public static boolean mayWriteAddresses(ConnectorSettings settings) {
    return !uses(settings, VALUE, BYTE_ARRAY)
        && !uses(settings, VALUE, FRAMING_CONVERTERS.toArray(String[]::new));
  }

  /** Whether the value converter is AWS Glue's for Avro, which can write only Avro records. */
  public static boolean isGlue(ConnectorSettings settings) {
    return uses(settings, VALUE, "AWSKafkaAvroConverter");
  }

  /**
   * Whether StringConverter has its default encoding; any other encoding is taken as intentional.
   */
  public static boolean isUtf8(ConnectorSettings settings) {
    return settings.text(ENCODING, "UTF-8").matches("(?i)UTF-?8");
  }
}
