package com.babelqueue.connect.logging;

import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LocationAwareLogger;

/**
 * An slf4j logger that escapes every argument as {@link PrintableText}. One call writes one line,
 * apart from a stack trace, whose messages are escaped too. As in slf4j, a format has {@code {}}
 * for each argument, a throwable may come last, and nothing is formatted for a disabled level.
 * Thread-safe.
 */
public final class EscapingLogger {
  private final Logger logger;
  private final String facade;

  /**
   * Wraps an slf4j logger.
   *
   * @param facade the wrapper class's name, which slf4j skips when it finds a log line's caller
   */
  EscapingLogger(Logger logger, String facade) {
    this.logger = logger;
    this.facade = facade;
  }

  public static EscapingLogger of(Class<?> user) {
    return of(user.getName());
  }

  public static EscapingLogger of(String name) {
    return new EscapingLogger(ClientLogger.WORKER.getLogger(name), EscapingLogger.class.getName());
  }

  /** Whether DEBUG is enabled. Check it before building an expensive argument. */
  public boolean isDebugEnabled() {
    return logger.isDebugEnabled();
  }

  public void debug(String format, @Nullable Object... arguments) {
    if (logger.isDebugEnabled()) {
      log(LocationAwareLogger.DEBUG_INT, logger::debug, format, arguments);
    }
  }

  /** Logs an event that an operator may want to know about later. */
  public void info(String format, @Nullable Object... arguments) {
    if (logger.isInfoEnabled()) {
      log(LocationAwareLogger.INFO_INT, logger::info, format, arguments);
    }
  }

  /** Logs a problem that an operator should check. */
  public void warn(String format, @Nullable Object... arguments) {
    if (logger.isWarnEnabled()) {
      log(LocationAwareLogger.WARN_INT, logger::warn, format, arguments);
    }
  }

  /** Logs a problem that an operator must fix. */
  public void error(String format, @Nullable Object... arguments) {
    if (logger.isErrorEnabled()) {
      log(LocationAwareLogger.ERROR_INT, logger::error, format, arguments);
    }
  }

  void log(
      int level,
      BiConsumer<String, Throwable> plain,
      String format,
      @Nullable Object... arguments) {
    Object[] printable = new Object[arguments.length];
    for (int i = 0; i < arguments.length; i++) {
      boolean isThrown = i == arguments.length - 1 && arguments[i] instanceof Throwable;
      printable[i] =
          isThrown ? EscapedThrowable.of((Throwable) arguments[i]) : PrintableText.of(arguments[i]);
    }
    FormattingTuple line = MessageFormatter.arrayFormat(PrintableText.of(format), printable);
    if (logger instanceof LocationAwareLogger aware) {
      aware.log(null, facade, level, line.getMessage(), null, line.getThrowable());
    } else {
      plain.accept(line.getMessage(), line.getThrowable());
    }
  }
}
