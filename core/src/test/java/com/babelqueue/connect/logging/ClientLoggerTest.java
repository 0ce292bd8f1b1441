package com.babelqueue.connect.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.MarkerFactory;

/** What a client tells is there for whoever asks for it. */
class ClientLoggerTest {
  private static final Logger CLIENT = ClientLogger.getLogger(ClientLoggerTest.class);

  @Test
  void whatClientsTellIsForWhoeverLooksForAFault() {
    String log =
        LoggedText.of(() -> {
          CLIENT.error("no broker\nat {}", "a\nb", new IOException("down"));
          CLIENT.warn("{} {} {}", 1, 2, 3);
          CLIENT.info(MarkerFactory.getMarker("net"), "{} of {}", 1, 2);
          CLIENT.debug("plain {}");
          CLIENT.trace("frame {}", "\n");
        });

    assertThat(log.lines().filter(line -> !line.startsWith("\t")))
        .containsExactly(
            "DEBUG no broker\\u000aat a\\u000ab",
            "java.io.IOException: down",
            "DEBUG 1 2 3",
            "DEBUG 1 of 2",
            "DEBUG plain {}",
            "TRACE frame \\u000a");
    assertThat(CLIENT.isInfoEnabled()).as("to others").isFalse();
  }

  /** Pulsar's client acknowledges such a message, and tells nobody else. */
  @Test
  void whatAClientThrowsAwayIsAWarning() {
    assertThat(LoggedText.of(() -> CLIENT.error("Discarding corrupted message at {}:{}", 7, 1)))
        .isEqualToIgnoringNewLines("WARN Discarding corrupted message at 7:1");
    assertThat(CLIENT.isErrorEnabled()).as("which that client asks first").isTrue();
  }

  @Test
  void theLogNamesTheClientsLine() {
    assertThat(LoggedText.in("%C{1}.%M %c{1}", () -> CLIENT.warn("here")))
        .startsWith("ClientLoggerTest.lambda$theLogNamesTheClientsLine")
        .endsWith(" ClientLoggerTest");
  }
}
