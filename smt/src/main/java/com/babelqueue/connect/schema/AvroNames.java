package com.babelqueue.connect.schema;

import java.text.Normalizer;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.apache.kafka.connect.data.Schema;

/**
 * Derives valid Avro names for {@link FullSchema}. Each Avro name depends on only one name in the
 * JSON Schema, so adding a property renames nothing. Stateless.
 */
public final class AvroNames {

  private AvroNames() {}

  /**
   * Returns the field name for a member. Latin letters lose their accents, other non-ASCII
   * characters become their code point, and ASCII characters that Avro forbids become {@code _}.
   */
  public static String field(String member) {
    StringBuilder name = new StringBuilder();
    for (int c : member.replace("ß", "ss").codePoints().toArray()) {
      char base = Normalizer.normalize(Character.toString(c), Normalizer.Form.NFD).charAt(0);
      name.append(base < 0x80 ? String.valueOf(base) : String.format(Locale.ROOT, "u%04x", c));
    }
    return StructSchemas.segment(name.toString());
  }

  /**
   * Returns the sanitized names that a member's field may have, since schema.types=basic and full
   * sanitize differently.
   */
  public static List<String> sanitized(String member) {
    if (StructSchemas.isSegment(member)) {
      return List.of();
    }
    return member.chars().allMatch(c -> c < 0x80)
        ? List.of(StructSchemas.segment(member))
        : List.of(field(member), StructSchemas.segment(member));
  }

  /** Applies {@link #field} to each part of a name with a namespace. */
  static String fullName(String name) {
    return Arrays.stream(name.split("[:.]", -1))
        .map(AvroNames::field)
        .collect(Collectors.joining("."));
  }

  /** The name that Avro converters give a union's branch. */
  static String branch(Schema type) {
    return switch (type.type()) {
      case STRUCT -> type.name().substring(type.name().lastIndexOf('.') + 1);
      case INT32 -> "int";
      case INT64 -> "long";
      case FLOAT64 -> "double";
      default -> type.type().getName();
    };
  }
}
