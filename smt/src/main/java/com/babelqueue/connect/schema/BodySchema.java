package com.babelqueue.connect.schema;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Derives the Connect schema of {@code schema.types=basic} from a JSON Schema. As Avro and Protobuf
 * require, each Struct's name is unique, and differs from the field names.
 */
public final class BodySchema {

  /**
   * The size limit of a schema. Each reference is expanded, so a small file could describe billions
   * of fields.
   */
  private static final int MAX_NODES = 100_000;

  private static final List<String> TYPES =
      List.of("object", "array", "string", "integer", "number", "boolean", "null");

  static final String NO_PROPERTIES =
      "describes no object with properties; add properties, or remove unknown.members and all schema.* settings to get a map."
          + " In an OpenAPI document, add \"$ref\": \"#/components/schemas/NAME\" at the root. If this is a schema registry's response, use only its schema field";

  static final String FEWER_FIELDS =
      "give the largest properties the schema {}, which keeps their values as JSON text";

  private final Map<String, String> renamedMembers = new LinkedHashMap<>();
  private final Schema asWritten;
  private final Schema renamed;
  private final boolean closed;

  /**
   * Derives the schema.
   *
   * @param name the name of the outermost Struct
   * @param sanitize whether field names are made valid for Avro, as Struct names always are
   * @throws IllegalArgumentException whose message needs a prefix such as "The file"
   */
  public BodySchema(SchemaReferences file, String name, boolean sanitize, boolean numbersAsText) {
    Map<String, Object> json = new Inlining(file).of(file.root());
    Schema derived = new StructSchemas(numbersAsText).of(name, json);
    if (derived == null) {
      boolean needsFull =
          Stream.of("oneOf", "anyOf", "patternProperties").anyMatch(json::containsKey)
              || (json.get("additionalProperties") instanceof JsonNode values && !values.isEmpty());
      throw new IllegalArgumentException(
          NO_PROPERTIES
              + (needsFull
                  ? ". For oneOf, anyOf or a map at the root, set schema.types=full"
                  : ""));
    }
    asWritten = derived;
    closed = StructSchemas.isClosed(json);
    renamed = rename(derived, derived.name(), "", sanitize, new HashSet<>());
  }

  /** Refuses a schema that has too many fields once its references are resolved. */
  static void checkSize(int nodes, String remedy) {
    if (nodes > MAX_NODES) {
      throw new IllegalArgumentException("describes more than " + MAX_NODES + " fields; " + remedy);
    }
  }

  /** Refuses a type that JSON Schema does not define. */
  static void checkType(String type) {
    if (!TYPES.contains(type)) {
      throw new IllegalArgumentException(
          "has a type that JSON Schema does not know; use one of " + String.join(", ", TYPES));
    }
  }

  /** Returns the error for two properties whose sanitized names are equal. */
  static IllegalArgumentException sameField(String field, String remedy) {
    return new IllegalArgumentException(
        "has two properties that both become the field "
            + field
            + "; "
            + remedy
            + ", or set field.names=keep for a converter other than Avro");
  }

  /** The names of renamed fields, by the path of their JSON member. */
  public Map<String, String> renamedMembers() {
    return renamedMembers;
  }

  /** Whether the schema forbids members other than its properties. */
  public boolean isClosed() {
    return closed;
  }

  /** Returns the schema whose field names are the unsanitized JSON member names. */
  public Schema asWritten() {
    return asWritten;
  }

  /** Returns the schema of the Structs that {@link #renamed} makes. */
  public Schema renamedSchema() {
    return renamed;
  }

  /**
   * Copies a Struct of {@link #asWritten} into the schema whose names are valid for Avro and
   * Protobuf.
   */
  public Struct renamed(Struct struct) {
    return (Struct) Objects.requireNonNull(copy(struct, renamed));
  }

  private static @Nullable Object copy(@Nullable Object value, Schema schema) {
    if (value instanceof Struct struct) {
      Struct copy = new Struct(schema);
      for (Field field : schema.fields()) {
        copy.put(
            field, copy(struct.get(struct.schema().fields().get(field.index())), field.schema()));
      }
      return copy;
    }
    return value instanceof List<?> items
        ? items.stream().map(item -> copy(item, schema.valueSchema())).toList()
        : value;
  }

  private Schema rename(
      Schema schema, String name, String path, boolean sanitize, Set<String> taken) {
    SchemaBuilder builder;
    if (schema.type() == Schema.Type.ARRAY) {
      builder =
          SchemaBuilder.array(rename(schema.valueSchema(), name, path + "/*", sanitize, taken));
    } else if (schema.type() == Schema.Type.STRUCT) {
      String unique = name;
      for (int i = 2; !taken.add(unique); i++) {
        unique = name + i;
      }
      builder = SchemaBuilder.struct().name(unique);
      for (Field field : schema.fields()) {
        String valid = StructSchemas.segment(field.name());
        String own = sanitize ? valid : field.name();
        if (builder.field(own) != null) {
          long fullNames =
              schema.fields().stream().map(Field::name).map(AvroNames::field).distinct().count();
          throw sameField(
              own,
              fullNames == schema.fields().size()
                  ? "set schema.types=full"
                  : "remove one of the two properties from the schema");
        }
        String member = path + "/" + field.name();
        if (!own.equals(field.name())) {
          renamedMembers.put(member, own);
        }
        String nested = unique + Character.toUpperCase(valid.charAt(0)) + valid.substring(1);
        builder.field(own, rename(field.schema(), nested, member, sanitize, taken));
      }
    } else {
      return schema;
    }
    return (schema.isOptional() ? builder.optional() : builder).build();
  }

  /**
   * Inlines references and simplifies unions with null, since {@link StructSchemas} understands
   * neither.
   */
  private static final class Inlining {
    private final SchemaReferences references;

    private int nodes;

    Inlining(SchemaReferences references) {
      this.references = references;
    }

    /**
     * Expands a part of the schema. A recursive reference cannot be expanded, so its value stays
     * JSON text.
     */
    Map<String, Object> of(@Nullable Object part) {
      checkSize(++nodes, FEWER_FIELDS);
      Map<String, Object> schema = new LinkedHashMap<>();
      if (!(part instanceof JsonNode json)) {
        return schema;
      }
      json.properties().forEach(keyword -> schema.put(keyword.getKey(), plain(keyword.getValue())));
      if (schema.get("type") instanceof String type) {
        checkType(type);
      }
      Map<String, Object> properties = new LinkedHashMap<>();
      if (json.path("properties").isObject()) {
        json.path("properties")
            .properties()
            .forEach(each -> properties.put(each.getKey(), of(each.getValue())));
        schema.put("properties", properties);
        schema.putIfAbsent("type", "object");
      }
      if (json.path("items").isObject()) {
        schema.put("items", of(json.path("items")));
      }
      JsonNode target = references.enter(json);
      if (target != null) {
        merge(schema, of(target));
        references.leave(target);
      }
      if (schema.get("allOf") instanceof List<?> parts) {
        parts.forEach(each -> merge(schema, of(each)));
      }
      if (schema.getOrDefault("anyOf", schema.get("oneOf")) instanceof List<?> choices
          && !schema.containsKey("type")) {
        List<?> others =
            choices.stream().filter(choice -> !"null".equals(of(choice).get("type"))).toList();
        if (others.size() == 1) {
          merge(schema, of(others.get(0)));
          schema.put("nullable", choices.size() > 1);
        }
      }
      if (Boolean.TRUE.equals(schema.get("nullable"))
          && schema.get("type") instanceof String type) {
        schema.put("type", List.of(type, "null"));
      }
      return schema;
    }

    private static void merge(Map<String, Object> schema, Map<String, Object> part) {
      part.forEach((keyword, value) -> {
        Object own = schema.get(keyword);
        if (own instanceof Map<?, ?> first && value instanceof Map<?, ?> second) {
          Map<Object, Object> both = new LinkedHashMap<>(first);
          second.forEach(both::putIfAbsent);
          schema.put(keyword, both);
        } else if (keyword.equals("required")
            && own instanceof List<?> first
            && value instanceof List<?> second) {
          schema.put(keyword, Stream.concat(first.stream(), second.stream()).toList());
        } else {
          schema.putIfAbsent(keyword, value);
        }
      });
    }

    /**
     * Converts scalars and lists to Java values. An object stays a JsonNode, since {@link
     * SchemaReferences} finds the scope of a {@code $ref} by node identity.
     */
    private static Object plain(JsonNode value) {
      return switch (value.getNodeType()) {
        case STRING -> value.stringValue();
        case BOOLEAN -> value.booleanValue();
        case ARRAY -> value.valueStream().map(Inlining::plain).toList();
        default -> value;
      };
    }
  }
}
