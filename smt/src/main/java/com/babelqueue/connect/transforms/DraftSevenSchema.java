package com.babelqueue.connect.transforms;

import com.babelqueue.connect.envelope.PlainNumbers;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.Error;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.path.PathType;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A draft-07 JSON Schema with all its keywords, validated by networknt's library. It is used for
 * this project's own schemas, and for payloads with {@code keywords=draft-07}.
 *
 * <p>Fetches nothing from a network. Immutable.
 */
record DraftSevenSchema(Schema schema, boolean userDefined) {
  private static final String META_SCHEMA = "http://json-schema.org/draft-07/schema#";
  private static final String PRODUCER = "producer-envelope.schema.json";

  /**
   * The most zeros that writing a number without its exponent may add. No double needs that many.
   */
  private static final int MAX_ZEROS = 400;

  /**
   * Returns the schema of an envelope as a producer must write it (ENV-1, META-1, DL-1). It is
   * stricter than what consumers accept: it requires {@code job}, all five meta keys, a UUID as
   * {@code trace_id} and {@code meta.id}, and a known {@code meta.lang}.
   */
  static DraftSevenSchema producerEnvelope() {
    try (InputStream in = DraftSevenSchema.class.getResourceAsStream(PRODUCER)) {
      return of(JsonTree.read(in.readAllBytes()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Compiles a schema, and enforces its {@code format} keywords. */
  static DraftSevenSchema of(JsonNode schema) {
    return new DraftSevenSchema(registry(true).getSchema(schema), false);
  }

  /**
   * Compiles a user's payload schema. Its formats are ignored, as the standard allows.
   *
   * @throws IllegalArgumentException if it cannot be compiled, as with an external {@code $ref};
   *     the message needs a prefix such as "a schema that"
   */
  static DraftSevenSchema ofPayload(JsonNode schema) {
    try {
      Schema compiled = registry(false).getSchema(schema);
      compiled.initializeValidators();
      return new DraftSevenSchema(compiled, true);
    } catch (RuntimeException e) {
      throw new IllegalArgumentException("cannot be used: " + e.getMessage(), e);
    } catch (StackOverflowError e) {
      throw new IllegalArgumentException("is nested too deeply; use fewer levels and $ref", e);
    }
  }

  /**
   * Returns the draft-07 meta-schema. Its {@code format} checks are off, since they apply only to
   * keywords that the contract ignores (PSC-1).
   */
  static DraftSevenSchema ofSchemas() {
    return new DraftSevenSchema(registry(false).getSchema(SchemaLocation.of(META_SCHEMA)), false);
  }

  private static SchemaRegistry registry(boolean formats) {
    return SchemaRegistry.withDialect(
        Dialects.getDraft7(),
        builder ->
            builder.schemaRegistryConfig(
                SchemaRegistryConfig.builder()
                    .pathType(PathType.JSON_POINTER)
                    .formatAssertionsEnabled(formats)
                    .regularExpressionFactory(BoundedPattern::new)
                    .failFast(true)
                    .build()));
  }

  /**
   * Returns the first violation, or null if the value is valid.
   *
   * @param value modified in place: whole numbers such as 1.0 become integers
   */
  @Nullable SchemaViolation firstViolation(JsonNode value) {
    if (!isComparable(value)) {
      return SchemaViolation.unplaced("a number in it is too long to validate");
    }
    List<Error> errors;
    try {
      errors = schema.validate(withIntegers(value));
    } catch (RuntimeException | StackOverflowError e) {
      // Untrusted input must not fail the task, whether a pattern runs too long on it or a $ref
      // recurses too deeply.
      return SchemaViolation.unplaced(
          "validation could not finish (a pattern takes too long, or a $ref recurses too deeply)");
    }
    if (errors.isEmpty()) {
      return null;
    }
    Error error = errors.get(0);
    String keyword = error.getKeyword();
    return new SchemaViolation(
        location(error), keyword, "required".equals(keyword) ? error.getProperty() : null);
  }

  /**
   * Returns the violation's path in the value. For a user's schema it returns the path in the
   * schema instead, since the path in the value could reveal member names from the payload.
   */
  private String location(Error error) {
    if (!userDefined) {
      return error.getInstanceLocation().toString();
    }
    String rule = error.getEvaluationPath().toString();
    return rule.substring(0, Math.max(0, rule.lastIndexOf('/')));
  }

  /**
   * Converts whole numbers that have a fraction or exponent to integers, in place. Otherwise the
   * validator compares only their last 64 bits, so {@code -9e99} would not be less than 0.
   */
  private static JsonNode withIntegers(JsonNode value) {
    if (value.isBigDecimal()) {
      BigDecimal number = value.decimalValue().stripTrailingZeros();
      return number.scale() <= 0 ? BigIntegerNode.valueOf(number.toBigIntegerExact()) : value;
    }
    if (value instanceof ObjectNode object) {
      object.properties().forEach(member -> member.setValue(withIntegers(member.getValue())));
    } else if (value instanceof ArrayNode array) {
      for (int i = 0; i < array.size(); i++) {
        array.set(i, withIntegers(array.get(i)));
      }
    }
    return value;
  }

  /**
   * Whether all exponents are small enough for the validator, which expands each number to all its
   * digits.
   */
  private static boolean isComparable(JsonNode value) {
    if (value.isBigDecimal()) {
      return PlainNumbers.zeros(value.decimalValue()) <= MAX_ZEROS;
    }
    for (JsonNode child : value) {
      if (!isComparable(child)) {
        return false;
      }
    }
    return true;
  }
}
