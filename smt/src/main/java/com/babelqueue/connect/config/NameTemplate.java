package com.babelqueue.connect.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * A name with variables such as {@code ${queue}}, parsed once when settings are checked and
 * rendered for every message. Immutable; any thread may use it.
 */
public final class NameTemplate {
  /** Ends a variable that stands for a family, such as {@code header.*}. */
  private static final String ANY = "*";

  /** Literal text and, at odd places, variable names. */
  private final List<String> parts;

  private final String setting;

  private NameTemplate(String setting, List<String> parts) {
    this.setting = setting;
    this.parts = parts;
  }

  /**
   * Reads a template.
   *
   * @param setting the key to blame
   * @param text literal text with variables
   * @param variables those it may name; one that ends with {@code *} stands for all that begin so
   * @throws ConfigException naming the setting, when a variable is unknown or not closed
   */
  public static NameTemplate parse(String setting, String text, Set<String> variables) {
    List<String> parts = new ArrayList<>();
    int from = 0;
    for (int open = text.indexOf("${"); open >= 0; open = text.indexOf("${", from)) {
      int close = text.indexOf('}', open);
      if (close < 0) {
        throw new ConfigException(setting, text, "a variable is not closed with }");
      }
      // A path that begins with a position needs no dot: body[0].id is body.[0].id.
      String variable = text.substring(open + 2, close).replaceFirst("^(body|key)\\[", "$1.[");
      if (variables.stream().noneMatch(known -> names(known, variable))) {
        throw new ConfigException(setting, text, "knows only the variables " + sorted(variables));
      }
      parts.add(text.substring(from, open));
      parts.add(variable);
      from = close + 1;
    }
    parts.add(text.substring(from));
    return new NameTemplate(setting, List.copyOf(parts));
  }

  private static boolean names(String known, String variable) {
    return known.endsWith(ANY)
        ? variable.length() >= known.length()
            && variable.startsWith(known.substring(0, known.length() - ANY.length()))
        : known.equals(variable);
  }

  /** The key of the setting that it was read from. */
  public String setting() {
    return setting;
  }

  /** The names of its variables, in their order. */
  public List<String> variables() {
    return IntStream.range(0, parts.size() / 2).mapToObj(i -> parts.get(2 * i + 1)).toList();
  }

  /** Whether it has no variable, so that every message gets the same name. */
  public boolean isFixed() {
    return parts.size() == 1;
  }

  /** Whether it names this variable. */
  public boolean takes(String variable) {
    for (int i = 1; i < parts.size(); i += 2) {
      if (parts.get(i).equals(variable)) {
        return true;
      }
    }
    return false;
  }

  /** Whether it names a variable beside these, for example one that the message itself fills. */
  public boolean takesMoreThan(Set<String> variables) {
    for (int i = 1; i < parts.size(); i += 2) {
      if (!variables.contains(parts.get(i))) {
        return true;
      }
    }
    return false;
  }

  /**
   * The name for one message.
   *
   * @param values gives a variable's value; null when the message has none
   * @return null when a variable has no value
   */
  public @Nullable String render(UnaryOperator<String> values) {
    if (isFixed()) {
      return parts.get(0);
    }
    StringBuilder name = new StringBuilder();
    for (int i = 0; i < parts.size(); i++) {
      String part = i % 2 == 0 ? parts.get(i) : values.apply(parts.get(i));
      if (part == null) {
        return null;
      }
      name.append(part);
    }
    return name.toString();
  }

  /** The name when every variable has this value. */
  public String render(String value) {
    StringBuilder name = new StringBuilder();
    for (int i = 0; i < parts.size(); i++) {
      name.append(i % 2 == 0 ? parts.get(i) : value);
    }
    return name.toString();
  }

  private static List<String> sorted(Set<String> variables) {
    return variables.stream().sorted().map(name -> "${" + name + "}").toList();
  }

  /** Checks a template as a setting; null passes. */
  public static final class Validator implements ConfigDef.Validator {
    private final Set<String> variables;

    /**
     * @param variables those the template may name
     */
    public Validator(Set<String> variables) {
      this.variables = Set.copyOf(variables);
    }

    @Override
    public void ensureValid(String setting, @Nullable Object value) {
      if (value != null) {
        parse(setting, (String) value, variables);
      }
    }

    @Override
    public String toString() {
      return "a name, or a template with " + sorted(variables);
    }
  }
}
