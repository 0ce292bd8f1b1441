package com.babelqueue.connect.schema;

import java.util.List;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/**
 * Checks the values of the JSON Schema keywords that decide a field's type. Ignoring a malformed
 * one would give another type than its author meant. Stateless.
 */
final class KeywordTypes {
  private record Rule(String expected, Predicate<JsonNode> accepts, List<String> keywords) {}

  private static final List<Rule> RULES =
      List.of(
          new Rule(
              "a number above 0, without quotes",
              value -> value.isNumber() && value.decimalValue().signum() > 0,
              List.of("multipleOf")),
          new Rule("a string", JsonNode::isString, List.of("format", "$ref")),
          new Rule(
              "a string or a list", value -> value.isString() || value.isArray(), List.of("type")),
          new Rule("true or false, without quotes", JsonNode::isBoolean, List.of("nullable")),
          new Rule("a list", JsonNode::isArray, List.of("enum", "allOf", "anyOf", "oneOf")),
          // Draft 3 has a boolean on each property.
          new Rule("a list", value -> value.isArray() || value.isBoolean(), List.of("required")),
          new Rule("an object", JsonNode::isObject, List.of("properties", "patternProperties")),
          new Rule(
              "a schema, or true or false without quotes",
              value -> value.isContainer() || value.isBoolean(),
              List.of("items", "additionalProperties")));

  private KeywordTypes() {}

  /**
   * Checks one schema, without its subschemas.
   *
   * @throws IllegalArgumentException whose message needs a prefix such as "The file"
   */
  static void check(JsonNode schema) {
    for (Rule rule : RULES) {
      for (String keyword : rule.keywords) {
        JsonNode value = schema.get(keyword);
        // Generators write null for an absent keyword, and PHP writes [] for an empty object.
        boolean absent = value == null || value.isNull() || (value.isArray() && value.isEmpty());
        if (!absent && !rule.accepts.test(value)) {
          throw new IllegalArgumentException(
              "has an invalid value for " + keyword + "; write " + rule.expected);
        }
      }
    }
  }
}
