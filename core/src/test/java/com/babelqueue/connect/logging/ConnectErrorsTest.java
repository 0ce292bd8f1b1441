package com.babelqueue.connect.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.apache.kafka.connect.errors.ConnectException;
import org.junit.jupiter.api.Test;

/** What Connect logs and shows as a status has no line that a stranger wrote. */
class ConnectErrorsTest {
  private static final String FORGED = "orders\r\nCaused by: nothing\u2028at all";
  private static final String ESCAPED = "orders\\u000d\\u000aCaused by: nothing\\u2028at all";

  @Test
  void messagesAndCausesAreEscaped() {
    Exception cause = new IOException("no queue " + FORGED);
    for (ConnectException error :
        List.of(
            ConnectErrors.fatal("reading " + FORGED, cause),
            ConnectErrors.data("reading " + FORGED, cause))) {
      StringWriter status = new StringWriter();
      error.printStackTrace(new PrintWriter(status));

      assertThat(status.toString().lines().filter(line -> !line.startsWith("\t")))
          .containsExactly(
              error.getClass().getName() + ": reading " + ESCAPED,
              "Caused by: java.io.IOException: no queue " + ESCAPED);
    }
  }

  @Test
  void whatToDoAboutItStaysBehindALongForeignText() {
    String foreign = PrintableText.of("x".repeat(1_000_000));

    assertThat(ConnectErrors.fatal("refused: " + foreign + ". Set a.b", null))
        .hasMessageEndingWith("more characters). Set a.b")
        .hasNoCause();
  }
}
