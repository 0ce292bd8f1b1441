package com.babelqueue.connect.transforms;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the keywords of a schema that {@link PayloadSchema} ignores (PSC-1, PSC-2), so that the
 * user can be warned. An instance serves one schema and one thread.
 */
final class IgnoredKeywords {
  /** The schema keyword that marks a field as encrypted between producer and consumer (PSC-7). */
  static final String SENSITIVE = "x-gdpr-sensitive";

  /**
   * The keywords that are ignored without a warning. They constrain no value by themselves; {@code
   * definitions} takes effect only through a {@code $ref}, which gets its own warning.
   */
  private static final Set<String> SILENT =
      Set.of(
          "$schema",
          "$id",
          "$comment",
          "title",
          "description",
          "default",
          "examples",
          "readOnly",
          "writeOnly",
          "definitions",
          SENSITIVE);

  private static final Set<String> ALWAYS = Set.of("const", "enum");

  private static final Map<String, Set<String>> BY_TYPE =
      Map.of(
          "object", Set.of("required", "properties", "additionalProperties"),
          "array", Set.of("items"),
          "string", Set.of("minLength"),
          "integer", Set.of("minimum"),
          "number", Set.of("minimum"));

  private final List<String> found = new ArrayList<>();

  private IgnoredKeywords() {}

  /**
   * Returns each ignored keyword with its position, such as {@code pattern at /properties/name}.
   */
  static List<String> of(JsonNode schema) {
    IgnoredKeywords ignored = new IgnoredKeywords();
    ignored.collect(schema, "");
    return ignored.found;
  }

  private void collect(JsonNode schema, String at) {
    String type = schema.path("type").asText();
    Set<String> counting = BY_TYPE.getOrDefault(type, Set.of());
    for (Map.Entry<String, JsonNode> keyword : schema.properties()) {
      String name = keyword.getKey();
      JsonNode value = keyword.getValue();
      boolean counts =
          ALWAYS.contains(name)
              || (counting.contains(name) && isRead(name, value))
              || (name.equals("type") && value.isTextual());
      if (!counts && !SILENT.contains(name)) {
        found.add(name + " at " + (at.isEmpty() ? "the root" : at));
      }
    }
    if (counting.contains("properties")) {
      schema
          .path("properties")
          .properties()
          .forEach(entry -> collect(entry.getValue(), at + "/properties/" + entry.getKey()));
    }
    if (counting.contains("items") && schema.path("items").isObject()) {
      collect(schema.get("items"), at + "/items");
    }
  }

  private static boolean isRead(String name, JsonNode value) {
    return switch (name) {
      case "additionalProperties" -> value.isBoolean();
      case "items" -> value.isObject();
      default -> true;
    };
  }
}
