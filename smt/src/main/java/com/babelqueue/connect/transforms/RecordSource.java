package com.babelqueue.connect.transforms;

import com.babelqueue.connect.envelope.AsciiWhitespace;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.jspecify.annotations.Nullable;

/**
 * A selector for part of a record, as written in a setting: {@code header:name}, {@code
 * field:path}, {@code key}, {@code key:path}, or a keyword such as {@code coordinates}. Immutable.
 *
 * @param kind the text before the colon
 * @param name the text after the colon; empty if there is none
 */
record RecordSource(String kind, String name) {
  static final String HEADER = "header";
  static final String FIELD = "field";
  static final String KEY = "key";

  /**
   * Parses a list of sources.
   *
   * @param words the keywords that the setting also accepts
   * @throws ConfigException naming the setting
   */
  static List<RecordSource> parse(String setting, List<String> texts, Set<String> words) {
    return texts.stream().map(text -> parse(setting, text, words)).toList();
  }

  static RecordSource parse(String setting, String text, Set<String> words) {
    int colon = text.indexOf(':');
    String kind = colon < 0 ? text : text.substring(0, colon);
    String name = colon < 0 ? "" : text.substring(colon + 1);
    boolean known =
        switch (kind) {
          case HEADER, FIELD -> !AsciiWhitespace.isBlank(name);
          case KEY -> colon < 0 || !AsciiWhitespace.isBlank(name);
          default -> colon < 0 && words.contains(kind);
        };
    if (!known) {
      throw new ConfigException(setting, text, "must be " + form(words));
    }
    return new RecordSource(kind, name);
  }

  private static String form(Set<String> words) {
    StringBuilder form = new StringBuilder("header:name, field:path, key, key:path");
    words.stream().sorted().forEach(word -> form.append(", ").append(word));
    return form.toString();
  }

  boolean is(String word) {
    return kind.equals(word);
  }

  /**
   * Returns the selected header, field or key; null if it is absent, or {@code kind} is a keyword.
   */
  @Nullable SchemaAndValue value(RecordView record) {
    return switch (kind) {
      case HEADER -> record.header(name);
      case FIELD -> record.value(name);
      case KEY -> record.key(name);
      default -> null;
    };
  }

  /** Returns the value as text, or null if it is absent, blank or not a scalar. */
  @Nullable String text(RecordView record) {
    String text = RecordView.text(value(record));
    return AsciiWhitespace.isBlank(text) ? null : text;
  }

  /** Returns a validator for a setting with one source or a list of them. */
  static ConfigDef.Validator validator(Set<String> words) {
    return ConfigDef.LambdaValidator.with(
        (setting, value) -> {
          if (value instanceof List<?> texts) {
            texts.forEach(text -> parse(setting, String.valueOf(text), words));
          } else if (value != null) {
            parse(setting, value.toString(), words);
          }
        },
        () -> form(words));
  }
}
