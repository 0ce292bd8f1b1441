package com.babelqueue.connect.broker.artemis.internal;

/**
 * Decides, by size, whether the Qpid JMS client keeps a received message's body in memory. A
 * source's prefetch policy implements this interface, since the source can pass no other object to
 * the client's decoder.
 */
@FunctionalInterface
public interface BodyLimit {
  /**
   * Whether to keep a body; otherwise the message arrives without one. Called on the client's
   * thread, before the message can be received.
   *
   * @param bytes the body's approximate size; above zero
   */
  boolean keeps(int bytes);

  /** The size in bytes above which a body need not be loaded at all. */
  default long largest() {
    return Long.MAX_VALUE;
  }
}
