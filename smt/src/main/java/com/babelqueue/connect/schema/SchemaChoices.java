package com.babelqueue.connect.schema;

import com.babelqueue.connect.schema.internal.JsonOrder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Flattens a JSON Schema into a list of alternatives, called <em>choices</em>. Each choice has at
 * most one {@code type}, and its top-level {@code $ref}, {@code allOf}, {@code anyOf} and {@code
 * oneOf} are resolved. Errors are {@link IllegalArgumentException}s whose message needs a prefix
 * such as "The file". Not thread-safe.
 */
final class SchemaChoices {

  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  /**
   * The limit of expansion steps. References are copied and combinators multiply, so a small file
   * could describe billions of choices.
   */
  private static final int MAX_STEPS = 300_000;

  private final SchemaReferences references;

  private int steps;

  SchemaChoices(SchemaReferences references) {
    this.references = references;
  }

  /**
   * Returns the file's schema with each reference inlined, except recursive ones, which are
   * ignored.
   */
  JsonNode root() {
    return inlined(references.root());
  }

  private JsonNode inlined(JsonNode schema) {
    step();
    if (schema.isArray()) {
      ArrayNode each = NODES.arrayNode();
      schema.forEach(part -> each.add(inlined(part)));
      return each;
    }
    if (!schema.isObject()) {
      return schema;
    }
    ObjectNode copy = NODES.objectNode();
    for (Map.Entry<String, JsonNode> keyword : schema.properties()) {
      JsonNode value = keyword.getValue();
      switch (keyword.getKey()) {
        case "items", "additionalProperties", "allOf", "anyOf", "oneOf" ->
            copy.set(keyword.getKey(), inlined(value));
        case "properties", "patternProperties" -> {
          ObjectNode named = copy.putObject(keyword.getKey());
          value.properties().forEach(each -> named.set(each.getKey(), inlined(each.getValue())));
        }
        default -> copy.set(keyword.getKey(), value);
      }
    }
    JsonNode target = references.enter(schema);
    if (target == null) {
      return copy;
    }
    ArrayNode parts = NODES.arrayNode().add(inlined(target));
    references.leave(target);
    copy.path("allOf").forEach(parts::add);
    copy.set("allOf", parts);
    return copy;
  }

  /** Builds a schema that joins the parts with one combinator. */
  static JsonNode combined(String combinator, List<JsonNode> parts) {
    ObjectNode schema = NODES.objectNode();
    schema.putArray(combinator).addAll(JsonOrder.distinct(parts.stream()));
    return schema;
  }

  /**
   * Returns the choices of a subschema of {@link #root}. A choice without a type allows any value.
   */
  List<ObjectNode> of(JsonNode schema) {
    List<ObjectNode> typed = new ArrayList<>();
    for (ObjectNode choice : expanded(schema)) {
      Set<String> implied = choice.has("type") ? Set.of() : impliedTypes(choice);
      if (implied.isEmpty()) {
        typed.add(choice);
      }
      implied.forEach(type -> typed.add(copy(choice).put("type", type)));
    }
    return typed;
  }

  /**
   * Maps each discriminator value (a member's {@code const} or {@code enum} text) to the object
   * schema that allows it. The map is empty if two object schemas allow the same value, or one does
   * not restrict the member to fixed strings.
   */
  Map<String, ObjectNode> byDiscriminator(List<ObjectNode> objects, String member) {
    Map<String, ObjectNode> alternatives = new LinkedHashMap<>();
    for (ObjectNode object : objects) {
      for (ObjectNode choice : of(object.path("properties").path(member))) {
        JsonNode values =
            choice.has("const") ? NODES.arrayNode().add(choice.path("const")) : choice.path("enum");
        if (values.isEmpty()) {
          return Map.of();
        }
        for (JsonNode value : values) {
          if (!value.isString() || alternatives.put(value.stringValue(), object) != null) {
            return Map.of();
          }
        }
      }
    }
    return alternatives;
  }

  private static Set<String> impliedTypes(ObjectNode schema) {
    Set<String> types = new HashSet<>();
    schema.path("enum").forEach(value -> types.add(typeOf(value)));
    if (schema.has("const")) {
      types.add(typeOf(schema.path("const")));
    } else if (schema.has("properties")
        || schema.has("additionalProperties")
        || schema.has("patternProperties")) {
      types.add("object");
    } else if (schema.has("items")) {
      types.add("array");
    }
    return types;
  }

  private static String typeOf(JsonNode value) {
    return switch (value.getNodeType()) {
      case STRING -> "string";
      case NUMBER -> value.isIntegralNumber() ? "integer" : "number";
      case BOOLEAN -> "boolean";
      case ARRAY -> "array";
      case OBJECT -> "object";
      default -> "null";
    };
  }

  private List<ObjectNode> expanded(JsonNode schema) {
    if (!(schema instanceof ObjectNode own)) {
      return schema.asBoolean(true) ? List.of(NODES.objectNode()) : List.of();
    }
    List<ObjectNode> choices = byType(own);
    for (JsonNode part : own.path("allOf")) {
      choices = intersection(choices, expanded(part));
    }
    for (String combinator : List.of("anyOf", "oneOf")) {
      if (own.has(combinator)) {
        List<ObjectNode> alternatives = new ArrayList<>();
        own.path(combinator).forEach(part -> alternatives.addAll(expanded(part)));
        choices = intersection(choices, alternatives);
      }
    }
    if (own.path("nullable").asBoolean(false) || own.path("default").isNull()) {
      choices.add(NODES.objectNode().put("type", "null"));
    }
    return choices;
  }

  private List<ObjectNode> byType(ObjectNode schema) {
    List<ObjectNode> choices = new ArrayList<>();
    JsonNode types = schema.path("type");
    if (types.isMissingNode()) {
      choices.add(copy(schema));
      return choices;
    }
    for (JsonNode type : types.isArray() ? types : NODES.arrayNode().add(types)) {
      BodySchema.checkType(SchemaFile.name(type));
      choices.add(copy(schema).put("type", SchemaFile.name(type)));
    }
    return choices;
  }

  private List<ObjectNode> intersection(List<ObjectNode> first, List<ObjectNode> second) {
    List<ObjectNode> choices = new ArrayList<>();
    for (ObjectNode one : first) {
      for (ObjectNode other : second) {
        ObjectNode both = both(one, other);
        if (both != null) {
          choices.add(both);
        }
      }
    }
    return choices;
  }

  /** Returns the intersection of two choices, or null if their types are incompatible. */
  private @Nullable ObjectNode both(ObjectNode first, ObjectNode second) {
    ObjectNode both = copy(first);
    for (Map.Entry<String, JsonNode> entry : second.properties()) {
      String keyword = entry.getKey();
      JsonNode own = first.get(keyword);
      JsonNode other = entry.getValue();
      if (own == null) {
        both.set(keyword, other);
      } else if (keyword.equals("type") && !own.equals(other)) {
        if (!Set.of(own.asString(""), other.asString("")).equals(Set.of("integer", "number"))) {
          return null;
        }
        both.put(keyword, "integer");
      } else if (keyword.equals("required")) {
        ArrayNode names = both.putArray(keyword);
        own.forEach(names::add);
        other.forEach(names::add);
      } else if (keyword.equals("properties")) {
        ObjectNode properties = both.putObject(keyword);
        own.properties().forEach(each -> properties.set(each.getKey(), each.getValue()));
        for (Map.Entry<String, JsonNode> each : other.properties()) {
          JsonNode same = own.get(each.getKey());
          properties.set(
              each.getKey(),
              same == null ? each.getValue() : combined("allOf", List.of(same, each.getValue())));
        }
      } else if (keyword.equals("items") || keyword.equals("additionalProperties")) {
        both.set(
            keyword,
            own.isBoolean() && other.isBoolean() ? own : combined("allOf", List.of(own, other)));
      }
    }
    return both;
  }

  private ObjectNode copy(ObjectNode schema) {
    step();
    ObjectNode copy = NODES.objectNode();
    copy.setAll(schema);
    return copy;
  }

  private void step() {
    checkSteps(++steps);
  }

  /** Refuses a schema that needs more steps than the limit. */
  static void checkSteps(int steps) {
    if (steps > MAX_STEPS) {
      throw new IllegalArgumentException(
          "describes too many fields and alternatives; " + BodySchema.FEWER_FIELDS);
    }
  }
}
