package com.babelqueue.connect.cli.status;

import java.util.Locale;

/**
 * Whether a connector's messages move.
 *
 * @param detail the cause and remedy of a stall, the reason for not knowing, or a warning; empty
 *     where there is nothing to add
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

  static Flow stalled(String cause) {
    return new Flow(Kind.STALLED, cause);
  }

  static Flow unknown(String reason) {
    return new Flow(Kind.UNKNOWN, reason);
  }

  /** The same with a warning about one of its tasks. */
  Flow adding(String ofTask) {
    return new Flow(kind, detail.isEmpty() ? ofTask : detail + " Its " + ofTask);
  }

  /** The detail with what it is about, for text. */
  String remark() {
    return (kind == Kind.STALLED || kind == Kind.UNKNOWN ? kind.label() : "warning")
        + ": "
        + detail;
  }
}
