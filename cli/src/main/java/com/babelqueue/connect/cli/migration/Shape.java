package com.babelqueue.connect.cli.migration;

/**
 * Describes the structure of the record key or value that an old source produced, before transforms
 * and converters.
 *
 * @param content the type of a plain value, the {@code kafka.key} setting for a plain key, or a
 *     Struct's fields in ToStruct's syntax
 * @param schemaName a Struct's schema name; empty if unknown
 * @param published whether the vendor documents which fields are optional
 * @param gap a note on how our Struct's fields differ from the old ones; empty for none
 */
record Shape(Kind kind, String content, String schemaName, boolean published, String gap) {
  static final Shape TEXT = plain("string");
  static final Shape BYTES = plain("bytes");
  static final Shape NO_KEY = plain("none");

  enum Kind {
    PLAIN,
    /** A key that has an optional string schema, even when the key is null. */
    OPTIONAL,
    STRUCT
  }

  static Shape plain(String content) {
    return new Shape(Kind.PLAIN, content, "", true, "");
  }

  static Shape optionalKey(String header, boolean published) {
    return new Shape(Kind.OPTIONAL, "header:" + header, "", published, "");
  }

  /** Describes a Struct whose fields are given one per line. */
  static Shape struct(String schemaName, String fields, String gap) {
    return new Shape(
        Kind.STRUCT, fields.replace('\n', ','), schemaName, !schemaName.isEmpty(), gap);
  }

  boolean isStruct() {
    return kind == Kind.STRUCT;
  }

  /**
   * Returns a field's type and origin, such as {@code string=body}; empty if there is no such
   * field.
   */
  String field(String name) {
    return OldSettings.split(content).stream()
        .filter(field -> isStruct() && field.startsWith(name + ":"))
        .map(field -> field.substring(name.length() + 1))
        .findFirst()
        .orElse("");
  }
}
