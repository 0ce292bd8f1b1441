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
 * rendered for every message. Immutable.
 */
public final class NameTemplate {
  /** The wildcard at the end of an allowed variable, as in {@code header.*}. */
  private static final String ANY = "*";

  /** Literal text at even indexes, and variable names at odd ones. */
  private final List<String> parts;

  private final String setting;

  private NameTemplate(String setting, List<String> parts) {
    this.setting = setting;
    this.parts = parts;
  }

  /**
   * Parses a template.
   *
   * @param setting the setting's name, for errors
   * @param text literal text with variables
   * @param variables the allowed variables; an entry that ends with {@code *} allows every variable
   *     with that prefix
   * @throws ConfigException naming the setting, if a variable is unknown or not closed
   */
  public static NameTemplate parse(String setting, String text, Set<String> variables) {
    List<String> parts = new ArrayList<>();
    int from = 0;
    for (int open = text.indexOf("${"); open >= 0; open = text.indexOf("${", from)) {
      int close = text.indexOf('}', open);
      if (close < 0) {
        throw new ConfigException(setting, text, "a variable is not closed with }");
      }
      // A path that begins with an array index needs no dot: body[0].id is body.[0].id.
      String variable = text.substring(open + 2, close).replaceFirst("^(body|key)\\[", "$1.[");
      if (variables.stream().noneMatch(known -> covers(known, variable))) {
        throw new ConfigException(
            setting, text, "has an unknown variable; use only " + sorted(variables));
      }
      parts.add(text.substring(from, open));
      parts.add(variable);
      from = close + 1;
    }
    parts.add(text.substring(from));
    return new NameTemplate(setting, List.copyOf(parts));
  }

  private static boolean covers(String known, String variable) {
    return known.endsWith(ANY)
        ? variable.length() >= known.length()
            && variable.startsWith(known.substring(0, known.length() - ANY.length()))
        : known.equals(variable);
  }

  /** Returns the key of the setting that holds this template. */
  public String setting() {
    return setting;
  }

  /** Returns the names of the template's variables, in order. */
  public List<String> variables() {
    return IntStream.range(0, parts.size() / 2).mapToObj(i -> parts.get(2 * i + 1)).toList();
  }

  /** Whether the template has no variable, so that every message gets the same name. */
  public boolean isFixed() {
    return parts.size() == 1;
  }

  /** Whether the template uses this variable. */
  public boolean takes(String variable) {
    for (int i = 1; i < parts.size(); i += 2) {
      if (parts.get(i).equals(variable)) {
        return true;
      }
    }
    return false;
  }

  /** Whether the template uses a variable that is not in {@code variables}. */
  public boolean takesMoreThan(Set<String> variables) {
    for (int i = 1; i < parts.size(); i += 2) {
      if (!variables.contains(parts.get(i))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Renders the name for one message.
   *
   * @param values gives a variable's value, or null if the message has none
   * @return null if a variable has no value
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

  /** Renders the name with this value for every variable. */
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

  /** Validates a template setting; null is accepted. */
  public static final class Validator implements ConfigDef.Validator {
    private final Set<String> variables;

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
