package com.babelqueue.connect.source.engine;

import static com.babelqueue.connect.source.TestSourceConfig.envelopesOnly;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.source.SourceConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

/** Whoever names messages and queues writes no line of the log or of a task's status. */
class SourceForeignTextTest {
  private static final String FORGED = "1\r\nERROR Task orders-0 stops: forged\u001b[2K";
  private static final String ESCAPED =
      "1\\u000d\\u000aERROR Task orders-0 stops: forged\\u001b[2K";

  @Test
  void aPoisonMessageIsOneLineOfTheLog() throws Exception {
    EngineWalk walk = walk(SourceConfig.POISON_POLICY.key(), "reject");
    walk.broker.send("poison");

    try (LogCapture log = LogCapture.of("forged")) {
      walk.poll();

      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains("message m0" + ESCAPED + " of queue q" + ESCAPED + " is rejected")
          .doesNotContain("\n", "\r", "\u001b");
    }
    assertThat(walk.broker.rejected).hasSize(1);
  }

  @Test
  void aPoisonMessageIsOneLineOfTheStatus() {
    EngineWalk walk = walk(SourceConfig.POISON_POLICY.key(), "fail");
    walk.broker.send("poison");

    assertThat(status(walk))
        .contains("stops at message m0" + ESCAPED + " of queue q" + ESCAPED + ": malformed_json");
  }

  @Test
  void whatABrokerSaysIsOneLineOfTheStatusWithEachOfItsCauses() throws Exception {
    EngineWalk walk = EngineWalk.over();
    walk.broker.failOpen(
        BrokerException.misconfigured(
            "scripted.queue", "no queue " + FORGED, new IOException(FORGED)));
    walk.walk();

    assertThat(status(walk)).contains("scripted.queue: no queue " + ESCAPED, ": " + ESCAPED);
  }

  private static EngineWalk walk(String... settings) {
    EngineWalk walk = EngineWalk.over(envelopesOnly(settings));
    walk.broker.nameEnd = FORGED;
    return walk;
  }

  /** What the worker logs and shows over REST, without the stacks. */
  private static String status(EngineWalk walk) {
    StringWriter trace = new StringWriter();
    catchThrowable(walk::poll)
        .printStackTrace(
            new PrintWriter(trace) {
              // So that on Windows too a carriage return can only be a message's.
              @Override
              public void println() {
                write('\n');
              }
            });
    String messages = trace.toString().replaceAll("\n\t[^\n]+", "");
    assertThat(messages.lines().skip(1)).allMatch(line -> line.startsWith("Caused by: "));
    assertThat(messages).doesNotContain("\r", "\u001b");
    return messages;
  }
}
