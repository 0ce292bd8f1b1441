package com.babelqueue.connect.broker.settings;

import com.babelqueue.connect.config.NameList;
import com.babelqueue.connect.config.StrictValidator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/**
 * The validator of one setting. Each check takes the key and the value, and throws a {@code
 * ConfigException}. Except for a list, a null value passes, since Connect itself reports a missing
 * required setting. Immutable.
 *
 * @param description what the value looks like, for the settings reference
 */
public record ValueCheck<T>(
    String description,
    Function<@Nullable Object, @Nullable T> reader,
    BiConsumer<String, T> valid,
    BiConsumer<String, T> intended)
    implements StrictValidator {
  public static ValueCheck<String> ofText(String description, BiConsumer<String, String> valid) {
    return new ValueCheck<>(description, value -> (String) value, valid, (key, value) -> {});
  }

  public static ValueCheck<Password> ofSecret(
      String description, BiConsumer<String, Password> valid) {
    return new ValueCheck<>(description, value -> (Password) value, valid, (key, value) -> {});
  }

  /** Returns a list validator, which treats a missing list as empty. */
  public static ValueCheck<List<String>> ofList(
      String description, BiConsumer<String, List<String>> valid) {
    return new ValueCheck<>(description, NameList::ofParsed, valid, (key, value) -> {});
  }

  /**
   * Returns a copy that also runs this check in {@link #ensureIntended}, to catch valid values that
   * are probably mistakes.
   */
  public StrictValidator strictly(BiConsumer<String, T> check) {
    return new ValueCheck<>(description, reader, valid, check);
  }

  @Override
  public void ensureValid(String key, @Nullable Object value) {
    T typed = reader.apply(value);
    if (typed != null) {
      valid.accept(key, typed);
    }
  }

  @Override
  public void ensureIntended(String key, Object value) {
    T typed = reader.apply(value);
    if (typed != null) {
      intended.accept(key, typed);
    }
  }

  @Override
  public String toString() {
    return description;
  }
}
