package com.babelqueue.connect.logging;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a throwable and its causes, with their stack traces, in which all messages are escaped
 * as {@link PrintableText}. Escaping is needed because clients put untrusted text from brokers into
 * exception messages, which a stack trace prints.
 */
final class EscapedThrowable extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private EscapedThrowable(String text, @Nullable Throwable cause) {
    super(text, cause);
  }

  /** Returns an escaped copy, or the argument itself if it is null or needs no escaping. */
  static @Nullable Throwable of(@Nullable Throwable original) {
    return isPrintable(original, seen()) ? original : copy(original, seen());
  }

  /** Returns a set for the throwables already visited, since causes can form a cycle. */
  private static Set<Throwable> seen() {
    return Collections.newSetFromMap(new IdentityHashMap<>());
  }

  private static boolean isPrintable(@Nullable Throwable throwable, Set<Throwable> seen) {
    if (throwable == null || !seen.add(throwable)) {
      return true;
    }
    String text = String.valueOf(throwable);
    if (!PrintableText.of(text).equals(text) || !isPrintable(throwable.getCause(), seen)) {
      return false;
    }
    for (Throwable suppressed : throwable.getSuppressed()) {
      if (!isPrintable(suppressed, seen)) {
        return false;
      }
    }
    return true;
  }

  private static @Nullable Throwable copy(@Nullable Throwable throwable, Set<Throwable> seen) {
    if (throwable == null || !seen.add(throwable)) {
      return null;
    }
    EscapedThrowable copy =
        new EscapedThrowable(PrintableText.of(throwable), copy(throwable.getCause(), seen));
    copy.setStackTrace(throwable.getStackTrace());
    for (Throwable suppressed : throwable.getSuppressed()) {
      Throwable printable = copy(suppressed, seen);
      if (printable != null) {
        copy.addSuppressed(printable);
      }
    }
    return copy;
  }

  /** Does nothing, since the original's stack trace is copied in. */
  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }

  /** Returns the original's class name and message, without this class's name. */
  @Override
  @SuppressWarnings("OverrideThrowableToString")
  public String toString() {
    return String.valueOf(getMessage());
  }
}
