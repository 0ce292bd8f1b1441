package com.babelqueue.connect.source.settings;

import com.babelqueue.connect.broker.message.ExactText;
import com.babelqueue.connect.broker.message.LabeledValue;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.broker.model.Converters;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Date;
import java.util.Map;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * The Java type in which header values and keys reach their converter.
 *
 * <p>The type matters because converters differ in which types they accept and preserve:
 * ByteArrayConverter takes bytes only, StringConverter and SimpleHeaderConverter would write a byte
 * array's {@code toString()} or its Base64 form, and JsonConverter keeps types (CON-1, CONNECT-10).
 */
public enum HeaderFormat {
  /** The format that suits the converter, chosen by its class name. */
  AUTO,
  TEXT,
  /** All values are byte arrays: text as UTF-8, and binary headers unchanged. */
  BYTES,
  /**
   * Values keep the broker's types, where Connect has an equivalent type; lists and tables become
   * JSON text.
   */
  TYPED;

  /** The schemas of the types that Connect takes unchanged. */
  private static final Map<Class<?>, Schema> SCHEMAS =
      Map.of(
          Boolean.class,
          Schema.BOOLEAN_SCHEMA,
          Byte.class,
          Schema.INT8_SCHEMA,
          Short.class,
          Schema.INT16_SCHEMA,
          Integer.class,
          Schema.INT32_SCHEMA,
          Long.class,
          Schema.INT64_SCHEMA,
          Float.class,
          Schema.FLOAT32_SCHEMA,
          Double.class,
          Schema.FLOAT64_SCHEMA,
          byte[].class,
          Schema.BYTES_SCHEMA);

  /**
   * Returns this format, or for {@link #AUTO} the one that suits the converter.
   *
   * @param converter the converter class in the connector's settings; null if none is set
   */
  public HeaderFormat resolve(@Nullable String converter) {
    if (this != AUTO) {
      return this;
    }
    String name = converter == null ? "" : converter.strip();
    if (Converters.isOne(name, "ByteArrayConverter")) {
      return BYTES;
    }
    boolean text =
        name.isEmpty()
            || Converters.isOne(name, "StringConverter")
            || Converters.isOne(name, "SimpleHeaderConverter");
    return text ? TEXT : TYPED;
  }

  /** The value and schema to hand to Connect; {@code SchemaAndValue.NULL} for null. */
  public SchemaAndValue encode(@Nullable Object value) {
    if (value instanceof LabeledValue labeled) {
      return encode(labeled.value());
    }
    if (value == null) {
      return SchemaAndValue.NULL;
    }
    return switch (this) {
      case BYTES ->
          new SchemaAndValue(
              Schema.BYTES_SCHEMA,
              value instanceof byte[] bytes ? bytes : ExactText.bytes(NativeText.of(value)));
      case TYPED -> typed(value);
      case AUTO, TEXT -> text(value);
    };
  }

  private static SchemaAndValue text(Object value) {
    return new SchemaAndValue(Schema.STRING_SCHEMA, NativeText.of(value));
  }

  private static SchemaAndValue typed(Object value) {
    Schema schema = SCHEMAS.get(value.getClass());
    if (schema != null) {
      return new SchemaAndValue(schema, value);
    } else if (value instanceof BigDecimal decimal) {
      return new SchemaAndValue(Decimal.schema(decimal.scale()), decimal);
    } else if (value instanceof Instant instant) {
      return new SchemaAndValue(Timestamp.SCHEMA, Date.from(instant));
    }
    return text(value);
  }
}
