package com.babelqueue.connect.cli.status;

import java.util.Locale;

/**
 * The verdict on whether a connector's messages flow.
 *
 * @param detail the cause and remedy of a stall, the reason why the flow is unknown, or a warning;
 *     empty if there is nothing to add
 */
record Flow(Kind kind, String detail) {
  enum Kind {
    FLOWING,
    IDLE,
    PAUSED,
    STALLED,
    UNKNOWN;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static final Flow FLOWING = new Flow(Kind.FLOWING, "");
  static final Flow IDLE = new Flow(Kind.IDLE, "");
  static final Flow PAUSED = new Flow(Kind.PAUSED, "");
  static final Flow OTHER_RELEASE =
      unknown("its plugin is of another release than this command line.");

  static Flow stalled(String cause) {
    return new Flow(Kind.STALLED, cause);
  }

  static Flow unknown(String reason) {
    return new Flow(Kind.UNKNOWN, reason);
  }

  boolean isFlowing() {
    return kind == Kind.FLOWING;
  }

  boolean isIdle() {
    return kind == Kind.IDLE;
  }

  boolean isStalled() {
    return kind == Kind.STALLED;
  }

  boolean isUnknown() {
    return kind == Kind.UNKNOWN;
  }

  /** Returns a copy with a task's warning appended. */
  Flow adding(String ofTask) {
    return new Flow(kind, detail.isEmpty() ? ofTask : detail + " Its " + ofTask);
  }

  /** Returns the detail, prefixed with stalled, unknown or warning. */
  String remark() {
    return (isStalled() || isUnknown() ? kind.label() : "warning") + ": " + detail;
  }
}
