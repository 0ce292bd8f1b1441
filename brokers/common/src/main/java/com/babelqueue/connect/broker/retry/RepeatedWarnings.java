package com.babelqueue.connect.broker.retry;

import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.logging.PrintableText;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps repeated warnings from flooding the log. The first warning of each kind is logged at once.
 * Repeats are summarized in one line a minute, with their count and the latest text.
 *
 * <p>Used by one thread at a time, which calls {@link #logSums()} regularly.
 */
public final class RepeatedWarnings {
  /** How long repeats of a warning are counted before a summary line is logged. */
  public static final Duration INTERVAL = Duration.ofMinutes(1);

  private final EscapingLogger log;
  private final LongSupplier ticker;
  private final Map<String, Repeated> kinds = new HashMap<>();

  /**
   * The monotonic time at which the next summary line may be due; meaningless while no warning is
   * tracked.
   */
  private long due;

  /** Wraps a logger. The ticker gives monotonic nanoseconds. */
  public RepeatedWarnings(EscapingLogger log, LongSupplier ticker) {
    this.log = log;
    this.ticker = ticker;
  }

  /**
   * Logs a warning, or only counts it if a warning of the same kind was logged recently.
   *
   * @param kind groups the warnings; one of a few constants, never text from a message
   * @param format with {@code {}} for each argument
   * @return whether the line was logged
   */
  public boolean warn(String kind, String format, @Nullable Object... arguments) {
    Repeated repeated = kinds.get(kind);
    if (repeated != null) {
      repeated.count++;
      repeated.format = format;
      repeated.arguments = arguments;
      return false;
    }
    if (kinds.isEmpty()) {
      due = ticker.getAsLong() + INTERVAL.toNanos();
    }
    kinds.put(kind, new Repeated(ticker.getAsLong()));
    log.warn(format, arguments);
    return true;
  }

  public void logSums() {
    long now = ticker.getAsLong();
    if (kinds.isEmpty() || due - now > 0) {
      return;
    }
    due = now + INTERVAL.toNanos();
    for (Iterator<Repeated> all = kinds.values().iterator(); all.hasNext(); ) {
      Repeated repeated = all.next();
      long end = repeated.since + INTERVAL.toNanos();
      if (end - now > 0) {
        due = end - due < 0 ? end : due;
      } else if (repeated.count == 0) {
        all.remove();
      } else {
        logSum(repeated);
        repeated.since = now;
      }
    }
  }

  /** Logs the remaining summary lines, even if they are not due. */
  public void close() {
    kinds.values().stream().filter(repeated -> repeated.count > 0).forEach(this::logSum);
    kinds.clear();
  }

  private void logSum(Repeated repeated) {
    log.warn(
        "{} similar warnings were suppressed; the latest: {}", repeated.count, repeated.line());
    repeated.count = 0;
    repeated.arguments = new Object[0];
  }

  private static final class Repeated {
    /** The monotonic time at which this kind of warning was last logged. */
    private long since;

    private long count;
    private String format = "";
    private @Nullable Object[] arguments = {};

    Repeated(long since) {
      this.since = since;
    }

    /** Formats the latest line. Braces within an argument are not replaced. */
    String line() {
      StringBuilder line = new StringBuilder();
      int at = 0;
      for (Object argument : arguments) {
        int next = format.indexOf("{}", at);
        if (next < 0) {
          break;
        }
        line.append(format, at, next).append(PrintableText.of(argument));
        at = next + 2;
      }
      return line.append(format.substring(at)).toString();
    }
  }
}
