package com.babelqueue.connect.envelope;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;

/**
 * Hints: Connect schema parameters that describe a value's original JSON. Converters store them in
 * the schema registry, so the hints' names must not change. A field's hints are on its Struct,
 * since an Avro union has no parameters. Stateless.
 */
public final class JsonHints {

  /** The name of a Struct that Apicurio's and Confluent's converters write as an Avro union. */
  public static final String UNION = "io.confluent.connect.avro.Union";

  /** The name of a Struct that AWS Glue's converter writes as an Avro union. */
  public static final String GLUE_UNION =
      "com.amazonaws.services.schemaregistry.kafkaconnect.avrodata.Union";

  /** The prefix of the hint for a renamed field's original JSON member name. */
  public static final String NAME = "babelqueue.name.";

  /**
   * The prefix of the hint that stores a field's default as JSON, if the field's Connect schema
   * cannot hold it.
   */
  public static final String DEFAULT = "babelqueue.default.";

  /** The prefix of a per-field hint that says to omit the JSON member if the field is null. */
  public static final String OMIT_NULL = "babelqueue.omit.null.";

  /**
   * The hint that names a Struct's map field for additional JSON members, which have no field of
   * their own.
   */
  public static final String ADDITIONAL = "babelqueue.additional";

  /**
   * The hint that names a Struct's discriminator field, whose value selects the {@code oneOf}
   * alternative.
   */
  public static final String DISCRIMINATOR = "babelqueue.discriminator";

  /** The hint that marks a Decimal as a string in JSON. */
  public static final String QUOTED = "babelqueue.quoted";

  /** The hint for the Avro type or logical type of a scalar or union from an Avro schema. */
  public static final String AVRO_TYPE = "babelqueue.avro.type";

  /**
   * The Avro converters' parameter for an enum's name. Each symbol has its own parameter, named by
   * appending a dot and the symbol.
   */
  public static final String ENUM = "io.confluent.connect.avro.Enum";

  /** The Avro converters' parameter for the number of bytes of a fixed type. */
  public static final String FIXED_SIZE = "connect.fixed.size";

  /** The Avro converters' parameter for the precision of a decimal. */
  public static final String PRECISION = "connect.decimal.precision";

  /** The precision of a Decimal: the most digits that Spark, Flink and most databases accept. */
  public static final int DECIMAL_DIGITS = 38;

  private JsonHints() {}

  /**
   * Returns the prefix that restricts a {@link #DEFAULT} or {@link #OMIT_NULL} hint to one {@code
   * oneOf} alternative.
   */
  public static String when(String discriminator) {
    return "babelqueue.when." + discriminator + ".";
  }

  /**
   * Returns a field's hint for the value's {@code oneOf} alternative, or else the hint for all
   * alternatives.
   */
  static @Nullable String ofValue(Struct value, String hint, Field field) {
    Schema schema = value.schema();
    String name = of(schema, DISCRIMINATOR);
    // A transform may have removed the discriminator field.
    if (name != null
        && schema.field(name) != null
        && value.getWithoutDefault(name) instanceof String alternative) {
      String own = of(schema, when(alternative) + hint, field);
      if (own != null) {
        return own;
      }
    }
    return of(schema, hint, field);
  }

  static @Nullable String of(Schema schema, String hint) {
    Map<String, String> parameters = schema.parameters();
    return parameters == null ? null : parameters.get(hint);
  }

  static @Nullable String of(Schema struct, String hint, Field field) {
    return struct.parameters() == null ? null : of(struct, hint + field.name());
  }

  /**
   * Whether every field has the name of its JSON member. If so, callers can skip the per-field hint
   * lookups.
   */
  static boolean keepsNames(Schema struct) {
    Map<String, String> parameters = struct.parameters();
    if (parameters != null) {
      for (String hint : parameters.keySet()) {
        if (hint.startsWith(NAME) || hint.equals(ADDITIONAL)) {
          return false;
        }
      }
    }
    return true;
  }

  /** Returns the field for a JSON member, or null if the member has no field of its own. */
  static @Nullable Field field(Schema struct, String member) {
    Field field = struct.field(member);
    Map<String, String> parameters = struct.parameters();
    if (parameters == null) {
      return field;
    }
    if (field != null && of(struct, NAME, field) == null && !isAdditional(struct, field)) {
      return field;
    }
    for (Map.Entry<String, String> hint : parameters.entrySet()) {
      if (hint.getValue().equals(member) && hint.getKey().startsWith(NAME)) {
        return struct.field(hint.getKey().substring(NAME.length()));
      }
    }
    return null;
  }

  /**
   * Returns the fields that may hold a member, in schema order: those with its name or {@link
   * #NAME} hint, and the {@link #ADDITIONAL} map.
   */
  static List<Field> candidates(Schema struct, String member) {
    List<@Nullable Field> fields = new ArrayList<>(2);
    fields.add(struct.field(member));
    Map<String, String> parameters = struct.parameters();
    if (parameters != null) {
      parameters.forEach(
          (hint, value) -> {
            if (hint.equals(ADDITIONAL)) {
              fields.add(struct.field(value));
            } else if (member.equals(value) && hint.startsWith(NAME)) {
              fields.add(struct.field(hint.substring(NAME.length())));
            }
          });
    }
    List<Field> present = new ArrayList<>(0);
    for (Field field : fields) {
      if (field != null) {
        present.add(field);
      }
    }
    present.sort(Comparator.comparingInt(Field::index));
    return present;
  }

  /** The name that a field has in JSON. */
  public static String member(Schema struct, Field field) {
    String name = of(struct, NAME, field);
    return name == null ? field.name() : name;
  }

  static boolean isAdditional(Schema struct, Field field) {
    return field.name().equals(of(struct, ADDITIONAL));
  }

  /**
   * Whether a Struct represents an Avro union, or a {@code oneOf} from Confluent's JSON Schema
   * converter (plain or generalized).
   */
  static boolean isUnion(Schema struct) {
    return isAvroUnion(struct)
        || "io.confluent.connect.json.OneOf".equals(struct.name())
        || of(struct, "org.apache.kafka.connect.data.Union") != null;
  }

  static boolean isAvroUnion(Schema struct) {
    return UNION.equals(struct.name()) || GLUE_UNION.equals(struct.name());
  }
}
