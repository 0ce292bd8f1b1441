package com.babelqueue.connect.source.flow;

/**
 * Estimates how many messages fit into a number of bytes, from the sizes of earlier messages.
 * Brokers take a limit in messages, but not in bytes. Not thread-safe.
 */
final class UsualSize {
  /**
   * The size that is assumed until a message has been seen. It is large so that a task begins with
   * few messages.
   */
  private static final int ASSUMED_BYTES = 2 * 1024 * 1024;

  private static final double NEWEST_WEIGHT = 1.0 / 16;

  /**
   * The fraction of a byte limit that is used for an estimate; the rest is a margin for larger
   * messages.
   */
  static final double USED_PART = 0.75;

  private double meanBytes;

  void seen(int bytes) {
    meanBytes = meanBytes == 0 ? bytes : meanBytes + (bytes - meanBytes) * NEWEST_WEIGHT;
  }

  /** Raises the mean to at least this size. Later messages can lower it again. */
  void assume(int bytes) {
    meanBytes = Math.max(meanBytes, bytes);
  }

  /** Returns the mean size; zero before the first message. */
  int bytes() {
    return (int) Math.ceil(meanBytes);
  }

  /**
   * Estimates how many messages fit into this many bytes.
   *
   * @param max the upper limit of the result
   */
  int fitting(long bytes, int max) {
    double fitting =
        meanBytes == 0 ? (double) bytes / ASSUMED_BYTES : bytes * USED_PART / meanBytes;
    return (int) Math.min(max, fitting);
  }
}
