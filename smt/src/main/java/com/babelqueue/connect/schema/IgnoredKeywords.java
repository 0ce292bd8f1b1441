package com.babelqueue.connect.schema;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * Finds the keywords of a schema that {@link PayloadSchema} ignores (PSC-1, PSC-2), so that the
 * user can be warned. An instance serves one schema and one thread.
 */
public final class IgnoredKeywords {
  /** The schema keyword that marks a field as encrypted between producer and consumer (PSC-7). */
  static final String SENSITIVE = "x-gdpr-sensitive";

  /** The annotations, which get no warning. Neither does a keyword that begins with x-. */
  private static final Set<String> SILENT =
      Set.of("$schema", "$id", "$comment", "title", "description", "default", "examples");

  private static final Set<String> ALWAYS = Set.of("const", "enum", "type");

  /** The other keywords of the contract, and the types with which each is enforced. */
  private static final Map<String, Set<String>> TYPES =
      Map.of(
          "required", Set.of("object"),
          "properties", Set.of("object"),
          "additionalProperties", Set.of("object"),
          "items", Set.of("array"),
          "minLength", Set.of("string"),
          "maxLength", Set.of("string"),
          "minimum", Set.of("integer", "number"));

  private final List<String> unsupported = new ArrayList<>();
  private final List<String> ineffective = new ArrayList<>();

  public IgnoredKeywords(JsonNode schema) {
    collect(schema, "");
  }

  /** Returns the keywords outside the contract, such as {@code pattern at /properties/name}. */
  public List<String> unsupported() {
    return unsupported;
  }

  /** Returns the contract's keywords that lack their type, or whose form is not enforced. */
  public List<String> ineffective() {
    return ineffective;
  }

  private void collect(JsonNode schema, String at) {
    for (Map.Entry<String, JsonNode> keyword : schema.properties()) {
      String name = keyword.getKey();
      String place = name + " at " + (at.isEmpty() ? "the root" : at);
      Set<String> types = TYPES.get(name);
      if (types == null) {
        if (!ALWAYS.contains(name) && !SILENT.contains(name) && !name.startsWith("x-")) {
          unsupported.add(place);
        }
      } else if (Collections.disjoint(types, PayloadSchema.typeNames(schema))
          || !isRead(name, keyword.getValue())) {
        ineffective.add(place);
      }
    }
    for (Map.Entry<String, JsonNode> property : schema.path("properties").properties()) {
      collect(
          property.getValue(), at + "/properties" + SchemaViolation.pointerTo(property.getKey()));
    }
    for (String name : List.of("items", "additionalProperties")) {
      if (schema.path(name).isObject()) {
        collect(schema.get(name), at + "/" + name);
      }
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
