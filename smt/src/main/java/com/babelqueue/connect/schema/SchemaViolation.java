package com.babelqueue.connect.schema;

import org.jspecify.annotations.Nullable;

/**
 * The first rule of a schema that a JSON value breaks. It holds names from the schema, but never
 * quotes the value. Immutable.
 *
 * @param location JSON pointer to the value at fault or, with {@code keywords=draft-07}, to its
 *     subschema; empty for the root, null if unknown
 * @param keyword the schema keyword that refuses the value
 * @param member the missing member for {@code required}; null for every other keyword
 */
public record SchemaViolation(@Nullable String location, String keyword, @Nullable String member) {

  /** Returns a violation without a known location; {@code fault} is its whole description. */
  static SchemaViolation unplaced(String fault) {
    return new SchemaViolation(null, fault, null);
  }

  /** Returns a violation located at the checked value itself, not at a member. */
  public static SchemaViolation of(String keyword) {
    return new SchemaViolation("", keyword, null);
  }

  /** Returns a violation for a required member that the checked value lacks. */
  static SchemaViolation missing(String member) {
    return new SchemaViolation("", "required", member);
  }

  /** Returns a copy whose location is prefixed with a member name or array index. */
  SchemaViolation in(String name) {
    return new SchemaViolation(pointerTo(name) + location, keyword, member);
  }

  /** Returns the JSON pointer to a member. */
  static String pointerTo(String name) {
    return "/" + name.replace("~", "~0").replace("/", "~1");
  }

  /**
   * Returns text such as {@code minimum at /order_id} or {@code required (order_id) at the root}.
   */
  @Override
  public String toString() {
    if (location == null) {
      return keyword;
    }
    return keyword
        + (member == null ? "" : " (" + member + ")")
        + " at "
        + (location.isEmpty() ? "the root" : location);
  }
}
