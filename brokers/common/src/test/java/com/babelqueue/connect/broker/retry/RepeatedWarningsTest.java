package com.babelqueue.connect.broker.retry;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.client.LogContext;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.slf4j.MDC;

/** A log stays readable whatever happens a million times, and says which task a line is about. */
class RepeatedWarningsTest {
  private final AtomicLong now = new AtomicLong();
  private final RepeatedWarnings warnings =
      new RepeatedWarnings(EscapingLogger.of(RepeatedWarningsTest.class), now::get);

  @Test
  void theFirstOfAKindIsALineAndTheRestAreASumAMinute() {
    try (LogCapture log = LogCapture.of("message ")) {
      for (int second = 0; second < 150; second++) {
        for (int i = 0; i < 1_000; i++) {
          warnings.warn("odd", "message {} of {} is odd", second, "{}");
        }
        warnings.logSums();
        now.addAndGet(1_000_000_000L);
      }
      warnings.warn("late", "message {} is late", 7);
      warnings.close();

      assertThat(log.lines())
          .map(line -> line.substring(line.indexOf(" - ") + 3))
          .containsExactly(
              "message 0 of {} is odd",
              "60999 similar warnings were suppressed; the latest: message 60 of {} is odd",
              "60000 similar warnings were suppressed; the latest: message 120 of {} is odd",
              "message 7 is late",
              "29000 similar warnings were suppressed; the latest: message 149 of {} is odd");
    }
  }

  @Test
  void aKindThatHasStoppedBeginsAnew() {
    warnings.warn("odd", "one");
    now.addAndGet(RepeatedWarnings.INTERVAL.toNanos());
    warnings.logSums();

    assertThat(warnings.warn("odd", "another")).isTrue();
    assertThat(warnings.warn("odd", "another")).isFalse();
  }

  @Test
  void aThreadHasTheLogContextOfWhoMadeIt() throws InterruptedException {
    List<String> seen = new ArrayList<>();
    MDC.put("connector.context", "[orders|task-0] ");
    Thread thread =
        new Thread(LogContext.carriedInto(() -> seen.add(MDC.get("connector.context"))));
    MDC.remove("connector.context");

    thread.start();
    thread.join();

    assertThat(seen).containsExactly("[orders|task-0] ");
  }
}
