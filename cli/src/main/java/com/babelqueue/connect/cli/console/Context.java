package com.babelqueue.connect.cli.console;

import java.time.Clock;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The terminal, environment and clock that a command uses. */
public record Context(Terminal terminal, Map<String, String> environment, Clock clock) {
  /** Returns an environment variable; null if it is unset or empty. */
  public @Nullable String variable(String name) {
    String value = environment.get(name);
    return value == null || value.isEmpty() ? null : value;
  }
}
