package com.babelqueue.connect.envelope;

/**
 * An envelope key that producers must not write. Readers ignore it and still accept the envelope.
 * It is dropped when an envelope is normalized, but not when only its attempts are changed (FORB-1
 * to FORB-6).
 *
 * <p>Only these five paths are forbidden; {@code data.timestamp} and a top-level {@code ts} are
 * allowed (FORB-4).
 */
public enum ForbiddenKey {
  /** Top-level {@code timestamp}; the time lives in {@code meta.created_at}. */
  TIMESTAMP("/timestamp", false, "timestamp", 1),
  /** {@code meta.max_retries}; the retry limit belongs to the consumer, not to the message. */
  META_MAX_RETRIES("/meta/max_retries", true, "max_retries", 1 << 1),
  /** {@code meta.attempts}; only the top-level {@code attempts} counts (FORB-5). */
  META_ATTEMPTS("/meta/attempts", true, "attempts", 1 << 2),
  /** {@code meta.source}; superseded by {@code meta.lang}. */
  META_SOURCE("/meta/source", true, "source", 1 << 3),
  /** {@code meta.ts}; the time lives in {@code meta.created_at}. */
  META_TS("/meta/ts", true, "ts", 1 << 4);

  private final String pointer;
  private final boolean inMeta;
  private final String key;
  private final int mask;

  ForbiddenKey(String pointer, boolean inMeta, String key, int mask) {
    this.pointer = pointer;
    this.inMeta = inMeta;
    this.key = key;
    this.mask = mask;
  }

  /** The JSON pointer of the key, for example {@code /meta/ts}. */
  public String pointer() {
    return pointer;
  }

  /** Returns the key's text for {@link Envelope#warnings()}, without a full stop. */
  String warning() {
    return "Forbidden key "
        + pointer
        + " is ignored and is not written again when the envelope is re-encoded";
  }

  /** Returns the key's bit in a bit mask. */
  int mask() {
    return mask;
  }

  /** The name of the key in its object. */
  String key() {
    return key;
  }

  boolean isIn(boolean meta, String name) {
    return inMeta == meta && key.equals(name);
  }
}
