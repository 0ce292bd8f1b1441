package com.babelqueue.connect.cli.console;

import java.time.Duration;
import picocli.CommandLine.Option;

/** The options shared by commands that contact a server; {@code init} has its own. */
public final class CommonOptions {
  @Option(names = "--json", order = 90, description = "Print JSON instead of text.")
  boolean json;

  /**
   * How long to wait for a server. The default reports an unreachable server within 10 s, JVM start
   * included.
   */
  @Option(
      names = "--timeout",
      order = 91,
      paramLabel = "TIME",
      converter = Times.Span.class,
      description = "How long to wait for a server. Default: $BABELQUEUE_TIMEOUT, else 5s.")
  Duration timeout = Duration.ofSeconds(5);

  public boolean json() {
    return json;
  }

  public Duration timeout() {
    return timeout;
  }
}
