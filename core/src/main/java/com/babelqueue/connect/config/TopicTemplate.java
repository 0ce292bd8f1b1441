package com.babelqueue.connect.config;

import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * A topic name with variables such as {@code ${queue}}, parsed once when settings are checked and
 * rendered for every record. Immutable.
 */
public final class TopicTemplate {
  /** The default template for dead-letter topics (DLQ-1). */
  public static final String DEFAULT_DEAD_LETTER_TOPIC = "${topic}.dlq";

  /** Kafka's own limit on the length of a topic name. */
  private static final int MAX_LENGTH = 249;

  private final NameTemplate name;

  private TopicTemplate(NameTemplate name) {
    this.name = name;
  }

  /**
   * Parses a template.
   *
   * @param setting the setting's name, for errors
   * @param text literal text with variables
   * @param variables the allowed variables
   * @throws ConfigException naming the setting, if a variable is unknown or the name is illegal
   */
  public static TopicTemplate parse(String setting, String text, Set<String> variables) {
    NameTemplate name = NameTemplate.parse(setting, text, variables);
    // Substituting a legal letter for each variable validates only the fixed text.
    if (!isLegal(name.render("x"))) {
      throw new ConfigException(
          setting,
          text,
          "is not a valid topic name; use 1 to 249 letters, digits, dots, underscores and hyphens");
    }
    return new TopicTemplate(name);
  }

  /**
   * Renders the name for one record. The result may be an illegal topic name; see {@link
   * #isLegal(String)}.
   *
   * @param values gives a variable's value, or null if the record has none
   * @return null if a variable has no value
   */
  public @Nullable String render(UnaryOperator<String> values) {
    return name.render(values);
  }

  /** Renders the name with this value for every variable. */
  public String render(String value) {
    return name.render(value);
  }

  /** Whether the template has no variable, so that every record goes to the same topic. */
  public boolean isFixed() {
    return name.isFixed();
  }

  /** Whether the template uses a variable that is not in {@code variables}. */
  public boolean takesMoreThan(Set<String> variables) {
    return name.takesMoreThan(variables);
  }

  /** Whether Kafka would create a topic of this name. */
  public static boolean isLegal(String name) {
    if (name.isEmpty() || name.length() > MAX_LENGTH || name.equals(".") || name.equals("..")) {
      return false;
    }
    return name.chars().allMatch(TopicTemplate::isLegal);
  }

  /**
   * Turns a queue's name into a topic name: illegal characters become underscores, and the name is
   * cut to Kafka's length limit.
   */
  public static String legalized(String name) {
    StringBuilder legal = new StringBuilder();
    name.chars().forEach(c -> legal.append(isLegal(c) ? (char) c : '_'));
    return legal.substring(0, Math.min(MAX_LENGTH, legal.length()));
  }

  private static boolean isLegal(int c) {
    return (c < 0x80 && Character.isLetterOrDigit(c)) || "._-".indexOf(c) >= 0;
  }

  /** Validates a topic template setting; null is accepted. */
  public static final class Validator implements ConfigDef.Validator {
    private final Set<String> variables;

    public Validator(Set<String> variables) {
      this.variables = Set.copyOf(variables);
    }

    @Override
    public void ensureValid(String name, @Nullable Object value) {
      if (value != null) {
        parse(name, (String) value, variables);
      }
    }

    @Override
    public String toString() {
      return "a topic name, or a template with "
          + variables.stream().sorted().map(variable -> "${" + variable + "}").toList();
    }
  }
}
