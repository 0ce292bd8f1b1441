package com.babelqueue.connect.schema.internal;

import com.networknt.schema.ExecutionContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * A keyword that takes longer than one step for a large schema or value, and counts that work in
 * the {@link ValidationBudget}. Stateless.
 *
 * @param size the number of names or items that the keyword lists
 */
record WeightedKeyword(KeywordValidator keyword, int size, Weight weight)
    implements KeywordValidator {
  private static final Weight BY_NAMES = (size, value) -> value.isObject() ? 2L * size : 0;
  private static final Weight BY_LENGTH =
      (size, value) -> value.isString() ? value.stringValue().length() / 16 : 0;
  private static final Weight BY_DIGITS = (size, value) -> 2 * digits(value);

  /** The measured weights, by keyword. */
  static final Map<String, Weight> WEIGHTS =
      Map.ofEntries(
          Map.entry("properties", BY_NAMES),
          Map.entry("required", BY_NAMES),
          Map.entry("dependencies", BY_NAMES),
          Map.entry(
              "additionalProperties", (size, value) -> value.isObject() ? 12L * value.size() : 0),
          Map.entry("minLength", BY_LENGTH),
          Map.entry("maxLength", BY_LENGTH),
          Map.entry("const", BY_DIGITS),
          Map.entry("enum", (size, value) -> isShortDecimal(value) ? 20 : conversionReads(value)),
          Map.entry("minimum", BY_DIGITS),
          Map.entry("maximum", BY_DIGITS),
          Map.entry("exclusiveMinimum", BY_DIGITS),
          Map.entry("exclusiveMaximum", BY_DIGITS),
          Map.entry(
              "multipleOf", (size, value) -> value.isNumber() ? 30 + conversionReads(value) : 0));

  /** The work of a keyword, in character reads. */
  interface Weight {
    long reads(int size, JsonNode value);
  }

  static KeywordValidator unwrap(KeywordValidator keyword) {
    return keyword instanceof WeightedKeyword weighted ? weighted.keyword : keyword;
  }

  /** Whether a number is one like a price, which the library compares as a long. */
  private static boolean isShortDecimal(JsonNode value) {
    return value.isBigDecimal()
        && value.decimalValue().precision() <= 9
        && value.decimalValue().scale() >= 0
        && value.decimalValue().scale() <= 9;
  }

  /** The library converts a long number to text or strips its zeros, which is quadratic. */
  private static long conversionReads(JsonNode value) {
    long digits = digits(value);
    return digits == 0 ? 0 : 60 + digits * (12 + digits / 30);
  }

  private static long digits(JsonNode value) {
    return value.isBigInteger() || value.isBigDecimal() ? value.decimalValue().precision() : 0;
  }

  @Override
  public void validate(ExecutionContext context, JsonNode value, JsonNode root, NodePath at) {
    // After the first error of an alternative, no keyword can change its verdict.
    if (context.isFailFast() || context.getErrors().isEmpty()) {
      ((BoundedValidation) context).budget().read(weight.reads(size, value));
      keyword.validate(context, value, root, at);
    }
  }

  @Override
  public void preloadSchema() {
    keyword.preloadSchema();
  }

  @Override
  public String getKeyword() {
    return keyword.getKeyword();
  }

  @Override
  public SchemaLocation getSchemaLocation() {
    return keyword.getSchemaLocation();
  }
}
