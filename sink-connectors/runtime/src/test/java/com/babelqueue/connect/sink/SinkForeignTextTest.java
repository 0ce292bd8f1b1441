package com.babelqueue.connect.sink;

import static com.babelqueue.connect.sink.Records.ORDERS_0;
import static com.babelqueue.connect.sink.TestSinkConfig.envelopesOnly;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.babelqueue.connect.envelope.DeadLetterHeaders;
import com.babelqueue.connect.harness.LogCapture;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Whoever writes records, and the broker, write no line of the log or of a task's status. */
class SinkForeignTextTest {
  private static final String FORGED = "1\r\nERROR Task orders-0 stops: forged\u001b[2K";
  private static final String ESCAPED =
      "1\\u000d\\u000aERROR Task orders-0 stops: forged\\u001b[2K";

  @Test
  void whatABrokerSaysIsOneLineOfTheLog() {
    SinkWalk walk = SinkWalk.over().open(ORDERS_0);
    walk.sender.script("a", send -> send.retry("the queue is full, says " + FORGED));

    try (LogCapture log = LogCapture.of("forged")) {
      walk.put(Records.of(ORDERS_0, 0, "a"));

      assertThat(log.lines())
          .singleElement()
          .asString()
          .contains("full, says " + ESCAPED)
          .doesNotContain("\n", "\r", "\u001b");
    }
  }

  @Test
  void aRefusalIsOneLineOfTheStatus() {
    SinkWalk walk = SinkWalk.over().open(ORDERS_0);
    walk.sender.script("a", send -> send.rejected("too_large", "the broker says " + FORGED));

    assertThat(status(() -> walk.putAndCallAgain(Records.of(ORDERS_0, 0, "a"))))
        .contains("too_large (the broker says " + ESCAPED + ")")
        .contains("errors.tolerance=all");
  }

  @Test
  void aRefusalIsOneLineOfADeadLettersHeader() {
    ScriptedKafka kafka = new ScriptedKafka();
    SinkWalk walk =
        SinkWalk.writingTo(kafka, envelopesOnly(SinkConfig.POISON_POLICY.key(), "forward"))
            .open(ORDERS_0);
    walk.sender.script("no json", send -> send.rejected("too_large", FORGED));

    walk.put(List.of(Records.raw(ORDERS_0, 0, "no json")));

    assertThat(ScriptedKafka.header(kafka.only(), DeadLetterHeaders.DETAIL)).isEqualTo(ESCAPED);
  }

  /** The worker logs and shows over REST what a task throws, without the stacks. */
  static String status(ThrowingCallable call) {
    StringWriter trace = new StringWriter();
    catchThrowable(call)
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
