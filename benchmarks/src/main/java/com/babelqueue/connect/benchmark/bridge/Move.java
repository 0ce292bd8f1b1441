package com.babelqueue.connect.benchmark.bridge;

import java.time.Duration;
import java.util.List;

/**
 * What moving a batch of messages took, from the first that arrived to the last. Immutable.
 *
 * @param messages how many there were
 * @param nanos the time for as many, at the pace at which they arrived
 * @param cpu the processor time of the JVM that moved them, in the same span
 */
record Move(int messages, long nanos, Duration cpu) {
  private static final double NANOS_PER_SECOND = 1e9;

  /** Several runs as one. */
  static Move sum(List<Move> moves) {
    return new Move(
        moves.stream().mapToInt(Move::messages).sum(),
        moves.stream().mapToLong(Move::nanos).sum(),
        moves.stream().map(Move::cpu).reduce(Duration.ZERO, Duration::plus));
  }

  double seconds() {
    return nanos / NANOS_PER_SECOND;
  }

  /** Messages a second. */
  double rate() {
    return messages / seconds();
  }

  /** Microseconds of processor time for each message. */
  double cpuMicros() {
    return cpu.toNanos() / 1e3 / messages;
  }
}
