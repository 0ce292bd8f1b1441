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
 * What a Connect schema says about the JSON that its values were made of. The hints are schema
 * parameters, which converters carry through the registry, so their names are a stored format.
 * Those of a field are on its Struct, since an Avro union has no parameters. Stateless.
 */
public final class JsonHints {

  /** The name of a Struct that Apicurio's and Confluent's converters write as an Avro union. */
  public static final String UNION = "io.confluent.connect.avro.Union";

  /** The same for AWS Glue's converter. */
  public static final String GLUE_UNION =
      "com.amazonaws.services.schemaregistry.kafkaconnect.avrodata.Union";

  /** Before a field's name: the name of its member, where the two differ. */
  public static final String NAME = "babelqueue.name.";

  /** Before a field's name: its default as JSON, where the field's own schema cannot hold it. */
  public static final String DEFAULT = "babelqueue.default.";

  /** Before a field's name: null in that field stands for an absent member. */
  public static final String OMIT_NULL = "babelqueue.omit.null.";

  /** Names the map field that holds the members without a field of their own. */
  public static final String ADDITIONAL = "babelqueue.additional";

  /** Names the field whose text says which alternative of a {@code oneOf} a Struct is. */
  public static final String DISCRIMINATOR = "babelqueue.discriminator";

  /** On a Decimal: it is a string in JSON. */
  public static final String QUOTED = "babelqueue.quoted";

  /** The Avro type or logical type of a scalar or union that comes from an Avro schema. */
  public static final String AVRO_TYPE = "babelqueue.avro.type";

  /**
   * The Avro converters' parameter for an enum's name and, with a dot and a symbol, each symbol.
   */
  public static final String ENUM = "io.confluent.connect.avro.Enum";

  /** The Avro converters' parameter for the number of bytes of a fixed type. */
  public static final String FIXED_SIZE = "connect.fixed.size";

  /** The Avro converters' parameter for the precision of a decimal. */
  public static final String PRECISION = "connect.decimal.precision";

  /** The precision of a Decimal: the most that Spark, Flink and most databases take. */
  public static final int DECIMAL_DIGITS = 38;

  private JsonHints() {}

  /** Before {@link #DEFAULT} or {@link #OMIT_NULL}: the hint holds for one alternative only. */
  public static String when(String discriminator) {
    return "babelqueue.when." + discriminator + ".";
  }

  /** A field's hint for the alternative that the value is, or else the one for all of them. */
  static @Nullable String ofValue(Struct value, String hint, Field field) {
    Schema schema = value.schema();
    String name = of(schema, DISCRIMINATOR);
    // A transform may have removed the field.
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

  /** Whether each field is the member of its name, which saves a lookup of hints for each. */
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

  /** The field of a member; null when it has none of its own. */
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
   * The fields that may hold a member, in their order: by name, by hint, or as an additional one.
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

  /** Also the unions of Confluent's JSON Schema converter, and its generalized ones. */
  static boolean isUnion(Schema struct) {
    return isAvroUnion(struct)
        || "io.confluent.connect.json.OneOf".equals(struct.name())
        || of(struct, "org.apache.kafka.connect.data.Union") != null;
  }

  static boolean isAvroUnion(Schema struct) {
    return UNION.equals(struct.name()) || GLUE_UNION.equals(struct.name());
  }
}
