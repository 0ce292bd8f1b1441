package com.babelqueue.connect.envelope;

/**
 * Signals a body that is not valid JSON or is nested too deeply. It has no stack trace, since it
 * describes the input and not a bug, and hostile bodies must be cheap to refuse.
 */
final class BrokenJson extends Exception {
  private static final long serialVersionUID = 1L;

  private final Refusal refusal;

  BrokenJson(Refusal refusal) {
    super(refusal.description(), null, false, false);
    this.refusal = refusal;
  }

  /** {@link Refusal#MALFORMED_JSON} or {@link Refusal#TOO_DEEP}. */
  Refusal refusal() {
    return refusal;
  }
}
