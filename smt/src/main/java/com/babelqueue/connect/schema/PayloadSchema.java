package com.babelqueue.connect.schema;

import com.babelqueue.connect.schema.internal.JsonOrder;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * One URN's payload schema, limited to exactly the part of draft-07 that the contract defines
 * (PSC-1 to PSC-4, PSC-6). Immutable.
 *
 * <p>It applies {@code const}, {@code enum} and {@code type}, which may be a list; with {@code
 * object} also {@code required}, {@code properties} and {@code additionalProperties: false}, with
 * {@code array} one schema as {@code items}, with {@code string} {@code minLength} and {@code
 * maxLength} in code points, with {@code integer} and {@code number} a {@code minimum}. Every other
 * keyword, including {@code pattern}, {@code format} and {@code $ref}, is ignored, and so is a
 * type-specific keyword in a schema that does not declare that {@code type}.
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
public final class PayloadSchema {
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
        case STRING -> value.isString();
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
  private final Type[] types;
  private final Set<String> required = new LinkedHashSet<>();
  private final Map<String, PayloadSchema> properties = new LinkedHashMap<>();
  private final boolean closed;
  private final @Nullable PayloadSchema items;
  private final @Nullable BigDecimal minLength;
  private final @Nullable BigDecimal maxLength;
  private final @Nullable BigDecimal minimum;

  /**
   * Compiles a schema.
   *
   * @param schema must be valid according to {@link DraftSevenSchema#ofSchemas}; a boolean schema
   *     is ignored
   */
  public PayloadSchema(JsonNode schema) {
    sensitive = schema.path(IgnoredKeywords.SENSITIVE).booleanValue(false);
    constant = schema.path("const");
    choices = schema.has("enum") ? sorted(schema.get("enum")) : null;
    types = typeNames(schema).stream().map(PayloadSchema::type).toArray(Type[]::new);
    schema.path("required").forEach(name -> required.add(name.stringValue()));
    schema
        .path("properties")
        .properties()
        .forEach(entry -> properties.put(entry.getKey(), new PayloadSchema(entry.getValue())));
    JsonNode additional = schema.path("additionalProperties");
    closed = additional.isBoolean() && !additional.booleanValue();
    items = schema.path("items").isObject() ? new PayloadSchema(schema.get("items")) : null;
    minLength = schema.has("minLength") ? schema.get("minLength").decimalValue() : null;
    // Ciphertext is longer than the text that it hides (PSC-7).
    maxLength =
        schema.has("maxLength") && !sensitive ? schema.get("maxLength").decimalValue() : null;
    minimum = schema.has("minimum") ? schema.get("minimum").decimalValue() : null;
  }

  private static Set<JsonNode> sorted(JsonNode array) {
    Set<JsonNode> items = new TreeSet<>(JsonOrder.BY_VALUE);
    array.forEach(items::add);
    return items;
  }

  /** Returns the types that a schema declares, as one name or as a list. */
  static List<String> typeNames(JsonNode schema) {
    JsonNode type = schema.path("type");
    return type.isString()
        ? List.of(type.stringValue())
        : type.valueStream().map(JsonNode::stringValue).toList();
  }

  private static Type type(String name) {
    return Type.valueOf(name.toUpperCase(Locale.ROOT));
  }

  /**
   * Returns the first violation, in the keyword order of the class comment, or null if the value is
   * valid.
   */
  public @Nullable SchemaViolation firstViolation(JsonNode value) {
    if (!constant.isMissingNode() && JsonOrder.BY_VALUE.compare(constant, value) != 0) {
      return SchemaViolation.of("const");
    }
    if (choices != null && !choices.contains(value)) {
      return SchemaViolation.of("enum");
    }
    for (Type type : types) {
      if (type.accepts(value)) {
        return firstInType(type, value);
      }
    }
    return types.length == 0 || (sensitive && value.isString()) ? null : SchemaViolation.of("type");
  }

  private @Nullable SchemaViolation firstInType(Type type, JsonNode value) {
    return switch (type) {
      case OBJECT -> firstInObject(value);
      case ARRAY -> firstInArray(value);
      case STRING ->
          minLength == null && maxLength == null ? null : firstInText(value.stringValue());
      case INTEGER, NUMBER ->
          minimum == null || value.decimalValue().compareTo(minimum) >= 0
              ? null
              : SchemaViolation.of("minimum");
      case BOOLEAN, NULL -> null;
    };
  }

  private @Nullable SchemaViolation firstInText(String text) {
    BigDecimal length = BigDecimal.valueOf(text.codePointCount(0, text.length()));
    if (minLength != null && length.compareTo(minLength) < 0) {
      return SchemaViolation.of("minLength");
    }
    return maxLength != null && length.compareTo(maxLength) > 0
        ? SchemaViolation.of("maxLength")
        : null;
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
