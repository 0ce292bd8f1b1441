package com.babelqueue.connect.sink.mapping;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.config.EnumSetting;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.sink.SinkConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigDef.LambdaValidator;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * Converts the configured headers to numbers and booleans, for brokers whose filters and bindings
 * compare by type. Kafka's headers are untyped, and guessing would turn the postcode 00123 into
 * 123. Immutable.
 */
public final class HeaderTypes {
  /** The setting, which each sink with typed headers adds to its definition. */
  public static final Setting<List<String>> SETTING =
      Setting.list(
              "headers.types",
              List.of(),
              LambdaValidator.with(
                  (key, value) -> parse(key, (List<?>) value),
                  () -> "name:type, with int, long, double or boolean"))
          .low(
              "Types of headers",
              "Headers to send as numbers or booleans, such as total:double,express:boolean."
                  + " A record is dead-lettered if a header does not match its type."
                  + " Original types are restored automatically if both the source and this sink use message.format raw or auto.");

  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?\\d{1,400}(\\.\\d{1,400})?([eE][+-]?\\d{1,3})?");

  private final Map<String, Type> types;

  HeaderTypes(SinkConfig config) {
    this.types =
        config.values().containsKey(SETTING.key())
            ? parse(SETTING.key(), SETTING.of(config))
            : Map.of();
  }

  private static Map<String, Type> parse(String key, List<?> entries) {
    Map<String, Type> types = new HashMap<>();
    for (Object entry : entries) {
      String text = entry.toString();
      int colon = text.lastIndexOf(':');
      if (colon < 1) {
        throw new ConfigException(key, text, "must be a name and a type, such as total:double");
      }
      types.put(
          text.substring(0, colon).strip(),
          EnumSetting.of(Type.class).parse(key, text.substring(colon + 1).strip()));
    }
    return types;
  }

  /**
   * Replaces headers by their typed values.
   *
   * @return the error if one cannot be converted, or null
   */
  @Nullable RecordError apply(List<NativeHeader> headers) {
    for (int i = 0; i < headers.size(); i++) {
      NativeHeader header = headers.get(i);
      Type type = types.get(header.name());
      if (type != null && !header.isBlank()) {
        Object own = Objects.requireNonNull(header.value());
        Object value = own instanceof byte[] ? null : type.read(NativeText.of(own).strip());
        if (value == null) {
          return new RecordError(
              RecordError.HEADER_TYPE,
              "header %s is not a valid %s, as %s requires"
                  .formatted(header.name(), EnumSetting.text(type), SETTING));
        }
        headers.set(i, new NativeHeader(header.name(), value));
      }
    }
    return null;
  }

  private enum Type {
    INT,
    LONG,
    DOUBLE,
    BOOLEAN;

    /** Returns null if the text is not of this type. */
    @Nullable Object read(String text) {
      try {
        return switch (this) {
          case INT -> Integer.valueOf(text);
          case LONG -> Long.valueOf(text);
          case DOUBLE -> isDouble(text) ? Double.valueOf(text) : null;
          case BOOLEAN ->
              (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false"))
                  ? Boolean.valueOf(text)
                  : null;
        };
      } catch (NumberFormatException e) {
        return null;
      }
    }

    /** Whether a text is a finite decimal number. Java would also accept NaN, 0x1p3 and 7d. */
    private static boolean isDouble(String text) {
      return DECIMAL.matcher(text).matches() && Double.isFinite(Double.parseDouble(text));
    }
  }
}
