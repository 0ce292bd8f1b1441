package com.babelqueue.connect.transforms;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One URN's payload schema, limited to exactly the part of draft-07 that the contract defines
 * (PSC-1 to PSC-4, PSC-6). Immutable.
 *
 * <p>It applies {@code const}, {@code enum} and a single {@code type}; with {@code object} also
 * {@code required}, {@code properties} and {@code additionalProperties: false}, with {@code array}
 * one schema as {@code items}, with {@code string} a {@code minLength} in code points, with {@code
 * integer} and {@code number} a {@code minimum}. Every other keyword, including {@code maxLength},
 * {@code format} and {@code $ref}, is ignored, and so is a type-specific keyword in a schema that
 * does not declare that {@code type}.
 *
 * <p>A value marked {@code x-gdpr-sensitive} may be text whatever its type, since it is encrypted
 * in transit (PSC-7).
 *
 * <p>This class exists because networknt's validator, which {@code keywords=draft-07} uses, departs
 * from the contract in version 2.0.8. That library treats {@code [1]} and {@code [1.0]} as
 * different in a {@code const} (PSC-6), and checks {@code type} before {@code const} and {@code
 * enum} (PSC-2). It considers {@code 1e999999999} less than 1, and writes that number out in full
 * to compare it with an {@code enum}, which would stop a worker. Schema files themselves are always
 * validated with that library; see {@link DraftSevenSchema#ofSchemas}.
 */
final class PayloadSchema {
  private enum Type {
    OBJECT,
    ARRAY,
    STRING,
    INTEGER,
    NUMBER,
    BOOLEAN,
    NULL;

    boolean accepts(JsonNode value) {
      return switch (this) {
        case OBJECT -> value.isObject();
        case ARRAY -> value.isArray();
        case STRING -> value.isTextual();
        case INTEGER -> value.isIntegralNumber() || isWhole(value);
        case NUMBER -> value.isNumber();
        case BOOLEAN -> value.isBoolean();
        case NULL -> value.isNull();
      };
    }

    /**
     * Whether a number is whole, as 1.0 is (PSC-3). The check is cheap even for a huge exponent.
     */
    private static boolean isWhole(JsonNode value) {
      if (!value.isNumber()) {
        return false;
      }
      BigDecimal number = value.decimalValue();
      return number.signum() == 0
          || number.scale() <= 0
          || number.stripTrailingZeros().scale() <= 0;
    }
  }

  private final boolean sensitive;
  private final JsonNode constant;
  private final @Nullable Set<JsonNode> choices;
  private final @Nullable Type type;
  private final Set<String> required = new LinkedHashSet<>();
  private final Map<String, PayloadSchema> properties = new LinkedHashMap<>();
  private final boolean closed;
  private final @Nullable PayloadSchema items;
  private final @Nullable BigDecimal minLength;
  private final @Nullable BigDecimal minimum;

  /**
   * Compiles a schema.
   *
   * @param schema must be valid according to {@link DraftSevenSchema#ofSchemas}; a boolean schema
   *     is ignored
   */
  PayloadSchema(JsonNode schema) {
    sensitive = schema.path(IgnoredKeywords.SENSITIVE).booleanValue();
    constant = schema.path("const");
    choices = schema.has("enum") ? sorted(schema.get("enum")) : null;
    type = type(schema.path("type"));
    schema.path("required").forEach(name -> required.add(name.textValue()));
    schema
        .path("properties")
        .properties()
        .forEach(entry -> properties.put(entry.getKey(), new PayloadSchema(entry.getValue())));
    JsonNode additional = schema.path("additionalProperties");
    closed = additional.isBoolean() && !additional.booleanValue();
    items = schema.path("items").isObject() ? new PayloadSchema(schema.get("items")) : null;
    minLength = schema.has("minLength") ? schema.get("minLength").decimalValue() : null;
    minimum = schema.has("minimum") ? schema.get("minimum").decimalValue() : null;
  }

  private static Set<JsonNode> sorted(JsonNode array) {
    Set<JsonNode> items = new TreeSet<>(JsonOrder.BY_VALUE);
    array.forEach(items::add);
    return items;
  }

  private static @Nullable Type type(JsonNode name) {
    return name.isTextual() ? Type.valueOf(name.textValue().toUpperCase(Locale.ROOT)) : null;
  }

  /**
   * Returns the first violation, in the keyword order of the class comment, or null if the value is
   * valid.
   */
  @Nullable SchemaViolation firstViolation(JsonNode value) {
    if (!constant.isMissingNode() && JsonOrder.BY_VALUE.compare(constant, value) != 0) {
      return SchemaViolation.of("const");
    }
    if (choices != null && !choices.contains(value)) {
      return SchemaViolation.of("enum");
    }
    if (type == null) {
      return null;
    }
    if (!type.accepts(value)) {
      return sensitive && value.isTextual() ? null : SchemaViolation.of("type");
    }
    return switch (type) {
      case OBJECT -> firstInObject(value);
      case ARRAY -> firstInArray(value);
      case STRING ->
          minLength == null || hasMinLength(value.textValue())
              ? null
              : SchemaViolation.of("minLength");
      case INTEGER, NUMBER ->
          minimum == null || value.decimalValue().compareTo(minimum) >= 0
              ? null
              : SchemaViolation.of("minimum");
      case BOOLEAN, NULL -> null;
    };
  }

  private boolean hasMinLength(String text) {
    long codePoints = text.codePointCount(0, text.length());
    return BigDecimal.valueOf(codePoints).compareTo(minLength) >= 0;
  }

  private @Nullable SchemaViolation firstInObject(JsonNode object) {
    for (String name : required) {
      if (!object.has(name)) {
        return SchemaViolation.missing(name);
      }
    }
    for (Map.Entry<String, JsonNode> member : object.properties()) {
      PayloadSchema property = properties.get(member.getKey());
      if (property == null) {
        if (closed) {
          return SchemaViolation.of("additionalProperties");
        }
        continue;
      }
      SchemaViolation violation = property.firstViolation(member.getValue());
      if (violation != null) {
        return violation.in(member.getKey());
      }
    }
    return null;
  }

  private @Nullable SchemaViolation firstInArray(JsonNode array) {
    if (items == null) {
      return null;
    }
    for (int i = 0; i < array.size(); i++) {
      SchemaViolation violation = items.firstViolation(array.get(i));
      if (violation != null) {
        return violation.in(Integer.toString(i));
      }
    }
    return null;
  }
}
