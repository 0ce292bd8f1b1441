package com.babelqueue.connect.quickstart;

import java.io.File;
import java.net.URI;

/** The quickstart's last lines: commands to copy, from the repository's root. Stateless. */
final class NextSteps {
  private static final String COMMAND = "  cli" + File.separator + "babelqueue-connect ";

  private NextSteps() {}

  /** For a run whose servers are about to stop. */
  static void afterRun(Screen screen, String broker) {
    screen.title("Try next");
    screen.line("Write a connector for a queue of your own:");
    screen.line(COMMAND + "init source " + broker + " --queue orders");
    screen.line(
        "Run this again with the servers left running, and look at them from another shell:");
    screen.line("  mvn -q -Pquickstart verify -Dquickstart.stay");
    inspect(screen);
  }

  /** For servers that stay up. */
  static void whileRunning(Screen screen, URI worker, String bootstrapServers) {
    screen.title("Try next, in another shell");
    String variables =
        File.separatorChar == '/'
            ? "  export BABELQUEUE_WORKER=%s BABELQUEUE_BOOTSTRAP_SERVER=%s"
            : "  $env:BABELQUEUE_WORKER='%s'; $env:BABELQUEUE_BOOTSTRAP_SERVER='%s'   # PowerShell";
    screen.line(variables.formatted(worker, bootstrapServers));
    screen.line(COMMAND + "check my.json");
    inspect(screen);
  }

  private static void inspect(Screen screen) {
    screen.line(COMMAND + "status");
    screen.line(COMMAND + "dlq list orders.dlq");
    screen.line(COMMAND + "dlq show orders.dlq 0:0");
    screen.line(COMMAND + "dlq redrive orders.dlq");
  }
}
