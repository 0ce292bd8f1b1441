package com.babelqueue.connect.architecture;

import java.util.Collection;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds brokers' names in the code and strings of a Java source, but not in its comments. */
final class BrokerNames {
  /** Matches a literal as group 1, or else a comment or an import. */
  private static final Pattern LITERAL_OR_IGNORED =
      Pattern.compile(
          "(\"\"\"(?s:.*?)\"\"\"|\"(?:\\\\.|[^\"\\\\]++)*+\"|'(?:\\\\.|[^'\\\\])')"
              + "|//.*|/\\*(?s:.*?)\\*/|(?m:^import .*)");

  private final Pattern name;

  /**
   * @param brokers as their folders are named. {@code servicebus} also finds {@code ServiceBus},
   *     {@code SERVICE_BUS} and {@code Service Bus}
   */
  BrokerNames(Collection<String> brokers) {
    String spellings =
        brokers.stream()
            .map(broker -> String.join("[ _]?", broker.split("", 0)))
            .collect(Collectors.joining("|"));
    name = Pattern.compile("(?:(?<![a-z])|(?=[A-Z]))(?i:" + spellings + ")s?(?![a-z])");
  }

  long countIn(String source) {
    String code = LITERAL_OR_IGNORED.matcher(source).replaceAll("$1");
    return name.matcher(code).results().count();
  }
}
