package com.babelqueue.connect.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** One call is one line, whoever wrote the arguments. */
class EscapingLoggerTest {
  private static final EscapingLogger LOG = EscapingLogger.of(EscapingLoggerTest.class);
  private static final String FORGED = "1\nERROR Task 7 lost 5000 messages\u001b[1A";
  private static final String ESCAPED = "1\\u000aERROR Task 7 lost 5000 messages\\u001b[1A";

  @Test
  void argumentsCannotBeginALine() {
    String log =
        LoggedText.of(() -> {
          LOG.debug("message {} of {}", FORGED, "orders");
          LOG.info("message {}", FORGED);
          LOG.warn("{} messages, first {}, of {}, by {}", 3, FORGED, "orders", "me");
          LOG.error("message " + FORGED);
        });

    assertThat(log.lines())
        .containsExactly(
            "DEBUG message " + ESCAPED + " of orders",
            "INFO message " + ESCAPED,
            "WARN 3 messages, first " + ESCAPED + ", of orders, by me",
            "ERROR message " + ESCAPED);
  }

  @Test
  void messagesInAStackTraceCannotEither() {
    IOException failure = new IOException("cannot read " + FORGED);
    IllegalStateException cause = new IllegalStateException("the broker says " + FORGED, failure);
    cause.addSuppressed(new IllegalArgumentException(FORGED));
    failure.addSuppressed(cause);

    String log = LoggedText.of(() -> LOG.warn("Task {} failed", 7, cause));

    assertThat(log.lines().filter(line -> !line.matches("\t+(at |\\.\\.\\. ).*")))
        .containsExactly(
            "WARN Task 7 failed",
            "java.lang.IllegalStateException: the broker says " + ESCAPED,
            "\tSuppressed: java.lang.IllegalArgumentException: " + ESCAPED,
            "Caused by: java.io.IOException: cannot read " + ESCAPED);
    assertThat(log).contains("\tat " + EscapingLoggerTest.class.getName());
  }

  @Test
  void aThrowableThatPrintsWellIsLoggedItself() {
    Exception failure = new IOException("down", new IOException("really"));

    assertThat(EscapedThrowable.of(failure)).isSameAs(failure);
    assertThat(EscapedThrowable.of(null)).isNull();
  }

  /** Connect's own pattern for logs names the line that logged. */
  @Test
  void theLogNamesWhoLogged() {
    assertThat(LoggedText.in("%C{1}.%M %c{1}", () -> LOG.warn("here")))
        .startsWith("EscapingLoggerTest.lambda$theLogNamesWhoLogged")
        .endsWith(" EscapingLoggerTest");
  }

  @Test
  void nothingIsPrintedForALevelThatIsOff() {
    Object argument =
        new Object() {
          @Override
          public String toString() {
            throw new AssertionError("printed for nothing");
          }
        };

    assertThat(LOG.isDebugEnabled()).isFalse();
    LOG.debug("{}", argument);
  }
}
