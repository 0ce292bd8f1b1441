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
 * A JSON Schema of draft-07 with all of its keywords, judged by networknt's validator: for the
 * schemas that this project ships, and for payloads where {@link PayloadSchema} is not enough.
 *
 * <p>Fetches nothing from a network. Immutable; for any thread.
 */
final class DraftSevenSchema {
  private static final String META_SCHEMA = "http://json-schema.org/draft-07/schema#";
  private static final String PRODUCER = "producer-envelope.schema.json";

  /** More than any double needs. */
  private static final int MAX_ZEROS = 400;

  private final Schema schema;
  private final boolean foreign;

  private DraftSevenSchema(Schema schema, boolean foreign) {
    this.schema = schema;
    this.foreign = foreign;
  }

  /**
   * The envelope as a producer writes it (ENV-1, META-1, DL-1): stricter than acceptance, for it
   * asks for {@code job}, all five meta keys, a UUID as {@code trace_id} and {@code meta.id}, and a
   * known {@code meta.lang}.
   */
  static DraftSevenSchema producerEnvelope() {
    try (InputStream in = DraftSevenSchema.class.getResourceAsStream(PRODUCER)) {
      return of(JsonTree.read(in.readAllBytes()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Any schema, its formats included. */
  static DraftSevenSchema of(JsonNode schema) {
    return new DraftSevenSchema(registry(true).getSchema(schema), false);
  }

  /**
   * A user's schema of payloads. Formats count for nothing in it, as the standard allows.
   *
   * @throws IllegalArgumentException when it refers to what is not in it; the message completes "a
   *     schema that"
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
   * The schema of schemas. Formats count for nothing in it, since no keyword that has one is among
   * those the contract knows (PSC-1).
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
   * The first violation that is found; null when the value is valid.
   *
   * @param value changed in how its numbers are held, not in what they are
   */
  @Nullable SchemaViolation firstViolation(JsonNode value) {
    if (!isComparable(value)) {
      return SchemaViolation.unplaced("a number in it is too long");
    }
    List<Error> errors;
    try {
      errors = schema.validate(withIntegers(value));
    } catch (RuntimeException | StackOverflowError e) {
      // What strangers send must not end the task: neither a pattern that never ends on their text
      // nor a $ref that follows it too deep.
      return SchemaViolation.unplaced("it cannot be judged to its end");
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
   * Where the value broke the rule; or where the rule stands in a schema of others, which may judge
   * members that it has no names for.
   */
  private String location(Error error) {
    if (!foreign) {
      return error.getInstanceLocation().toString();
    }
    String rule = error.getEvaluationPath().toString();
    return rule.substring(0, Math.max(0, rule.lastIndexOf('/')));
  }

  /**
   * Whole numbers that were written with a fraction or an exponent as integers, in place. Of others
   * the validator compares the last 64 bits: {@code -9e99} would be no less than 0.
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

  /** The validator writes numbers out to compare them, whatever their exponent. */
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
