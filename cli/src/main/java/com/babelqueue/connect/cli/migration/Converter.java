package com.babelqueue.connect.cli.migration;

import com.babelqueue.connect.broker.model.Converters;
import com.babelqueue.connect.broker.model.Keys;
import java.util.List;
import java.util.Map;

/** The kinds of Connect converter that {@code init --from} distinguishes. */
enum Converter {
  BYTES,
  TEXT,
  /** JSON without a schema. */
  JSON,
  /** Any other converter, whose bytes may depend on the schema. */
  WITH_SCHEMA;

  static final String KEY = Keys.KEY_CONVERTER;
  static final String VALUE = Keys.VALUE_CONVERTER;
  static final String HEADER = Keys.HEADER_CONVERTER;
  static final String BYTES_CLASS = "org.apache.kafka.connect.converters.ByteArrayConverter";
  static final String TEXT_CLASS = "org.apache.kafka.connect.storage.StringConverter";
  static final String JSON_CLASS = "org.apache.kafka.connect.json.JsonConverter";

  boolean isPlain() {
    return this == BYTES || this == TEXT;
  }

  /**
   * Copies the worker's converters unless the file sets them. As in Connect, a converter's class
   * and options come together from either the file or the worker.
   */
  static void inherit(Conversion conversion, Map<String, String> worker) {
    for (String setting : List.of(KEY, VALUE, HEADER)) {
      if (conversion.get(setting).isEmpty() && worker.containsKey(setting)) {
        conversion
            .ours
            .keySet()
            .removeIf(key -> key.startsWith(setting) && !conversion.old.isFlag(key));
        worker.forEach((key, value) -> {
          if (key.startsWith(setting)) {
            conversion.ours.putIfAbsent(key, value.strip());
          }
        });
      } else if (conversion.old.isAdded(setting)) {
        conversion.ours.keySet().stream()
            .filter(key -> key.startsWith(setting + ".") && !conversion.old.isFlag(key))
            .forEach(key ->
                conversion.ask(
                    "Connect ignored %1$s, since the file has no %2$s. Add --set %1$s=VALUE with the worker's value, or with an empty value."
                        .formatted(key, setting)));
      }
    }
  }

  static Converter ofValue(Conversion conversion) {
    return of(conversion, VALUE);
  }

  /** Classifies a setting's converter, and asks the user for the class if the file names none. */
  static Converter of(Conversion conversion, String setting) {
    String type = conversion.get(setting);
    if (type.isEmpty()) {
      conversion.ask(
          ("The file has no %1$s, and the records depend on it. Add --worker-config FILE with the old worker's"
                  + " properties, or --set %1$s=CLASS and each of its options, such as %1$s.schemas.enable.")
              .formatted(setting));
    } else if (OldSettings.hasPlaceholder(type)) {
      conversion.ask("%1$s comes from a config provider. Add --set %1$s=CLASS.".formatted(setting));
    } else if (conversion.old.isFlag(setting)
        && type.matches("io\\.confluent\\.connect\\.(avro|json|protobuf)\\..+")) {
      conversion.askFor(
          setting + ".schema.registry.url", "URL", setting + " needs the schema registry.");
    }
    if (Converters.isOne(type, "ByteArrayConverter")) {
      return BYTES;
    }
    if (Converters.isOne(type, "StringConverter")) {
      return TEXT;
    }
    return Converters.isOne(type, "JsonConverter")
            && conversion.get(setting + ".schemas.enable").equalsIgnoreCase("false")
        ? JSON
        : WITH_SCHEMA;
  }

  /**
   * Sets the converters that are still unset, since our connectors need key, value and header
   * converters. Key and value bytes pass through unchanged.
   */
  static void setRemaining(Conversion conversion) {
    if (!conversion.source && decodesTextNeedlessly(conversion)) {
      conversion.set(VALUE, BYTES_CLASS);
      conversion.note(
          "value.converter is now ByteArrayConverter, which sends text unchanged, and also bytes that are not UTF-8.");
    }
    if (conversion.get(KEY).isEmpty()) {
      conversion.set(KEY, BYTES_CLASS);
    }
    if (conversion.get(HEADER).isEmpty()) {
      // Kafka's transforms add headers as text, which ByteArrayConverter would reject.
      conversion.set(HEADER, conversion.get("transforms").isEmpty() ? BYTES_CLASS : TEXT_CLASS);
      if (!conversion.get("headers.exclude").equals("*")) {
        conversion.note(
            "Headers are plain text in Kafka, as with Connect's default header.converter."
                + (conversion.source
                    ? " If the worker has another header converter, name it with --set header.converter=CLASS."
                    : ""));
      }
    }
  }

  /**
   * Whether a sink's StringConverter only decodes UTF-8. A StringConverter with another encoding
   * transcodes on purpose, and must stay.
   */
  private static boolean decodesTextNeedlessly(Conversion sink) {
    return Converters.isOne(sink.get(VALUE), "StringConverter")
        && sink.get("transforms").isEmpty()
        && sink.get(VALUE + ".converter.encoding").matches("(?i)|UTF-?8");
  }
}
