package com.babelqueue.connect.transforms;

import com.babelqueue.connect.config.NameList;
import com.babelqueue.connect.config.TopicTemplate;
import com.babelqueue.connect.config.WildcardPattern;
import com.babelqueue.connect.envelope.Envelope;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/** A route from a URN pattern to a topic template. Immutable. */
record UrnRoute(WildcardPattern urns, TopicTemplate topic) {
  static final Set<String> VARIABLES =
      Set.of("topic", "urn", "urn.context", "urn.name", "meta.queue");

  /** The {@link #VARIABLES} whose values do not come from the message. */
  static final Set<String> OWN_VARIABLES = Set.of("topic");

  private static final String SEPARATOR = "=";
  private static final String URN_PREFIX = "urn:babel:";

  /**
   * Reads routes.
   *
   * @param texts each {@code pattern=template}; it is split at the last equals sign, so a URN may
   *     contain equals signs and colons
   * @throws ConfigException naming the setting and the route
   */
  static List<UrnRoute> parse(String setting, List<String> texts) {
    return texts.stream().map(text -> parse(setting, text)).toList();
  }

  private static UrnRoute parse(String setting, String text) {
    int separator = text.lastIndexOf(SEPARATOR);
    if (separator < 1) {
      throw new ConfigException(setting, text, "must have the form pattern=topic");
    }
    return new UrnRoute(
        new WildcardPattern(text.substring(0, separator).strip()),
        TopicTemplate.parse(setting, text.substring(separator + 1).strip(), VARIABLES));
  }

  /** Renders a topic template for a message; returns null if a variable has no value. */
  static @Nullable String render(TopicTemplate template, String topic, Envelope envelope) {
    return template.render(variable ->
        switch (variable) {
          case "topic" -> topic;
          case "urn" -> envelope.urn();
          case "urn.context" -> part(envelope.urn(), true);
          case "urn.name" -> part(envelope.urn(), false);
          default -> envelope.queue();
        });
  }

  /**
   * Returns the context or name of a URN {@code urn:babel:context:name} (URN-1), or null for any
   * other form.
   */
  private static @Nullable String part(@Nullable String urn, boolean context) {
    if (urn == null || !urn.startsWith(URN_PREFIX)) {
      return null;
    }
    int separator = urn.indexOf(':', URN_PREFIX.length());
    if (separator <= URN_PREFIX.length() || separator == urn.length() - 1) {
      return null;
    }
    return context ? urn.substring(URN_PREFIX.length(), separator) : urn.substring(separator + 1);
  }

  static void check(String setting, @Nullable Object value) {
    List<String> texts = NameList.ofParsed(value);
    if (texts.isEmpty()) {
      throw new ConfigException(setting, value, "must name at least one route");
    }
    parse(setting, texts);
  }
}
