package com.babelqueue.connect.source.flow;

/**
 * Says how many messages to ask a broker for that can be told a number, but no bytes: as many as
 * would fit if they were like those before. Owned by one thread.
 */
final class UsualSize {
  /** Taken for the size of a message until one has been seen: begin with few. */
  private static final int ASSUMED_BYTES = 2 * 1024 * 1024;

  /** Weight of the newest message in the moving mean of sizes. */
  private static final double NEWEST = 1.0 / 16;

  /** The mean is no bound, so part of the bytes stays free for what is larger. */
  static final double USED_PART = 0.75;

  private double meanBytes;

  /** Learns the size of a message. */
  void seen(int bytes) {
    meanBytes = meanBytes == 0 ? bytes : meanBytes + (bytes - meanBytes) * NEWEST;
  }

  /** Takes messages to be at least so large, until others are seen. */
  void assume(int bytes) {
    meanBytes = Math.max(meanBytes, bytes);
  }

  /** The mean; zero before the first message. */
  int bytes() {
    return (int) Math.ceil(meanBytes);
  }

  /**
   * How many messages fit into so many bytes, as far as is known.
   *
   * @param most the answer where more would fit
   */
  int fitting(long bytes, int most) {
    double fitting =
        meanBytes == 0 ? (double) bytes / ASSUMED_BYTES : bytes * USED_PART / meanBytes;
    return (int) Math.min(most, fitting);
  }
}
