package com.babelqueue.connect.benchmark.bridge;

/** Finds out how many messages a run has to move to last long enough to be measured. One thread. */
final class Pace {
  private static final int FEWEST = 500;

  /** Broker and Kafka may both hold a run in memory. */
  private static final long MOST_BYTES = 2_000_000_000;

  /** What was slow at first may be quick once it is compiled, but not all at once. */
  private static final double LARGEST_STEP = 8;

  private final double seconds;
  private final int fixed;
  private final int most;
  private int messages;

  /**
   * Knows nothing yet.
   *
   * @param seconds how long a run should last
   * @param fixed how many messages each run moves; 0 leaves it to the pace
   */
  Pace(double seconds, int fixed) {
    this(seconds, fixed, Envelopes.SMALL.length);
  }

  /** The same for messages of so many bytes. */
  Pace(double seconds, int fixed, int bytes) {
    this.most = fixed == 0 ? (int) (MOST_BYTES / bytes) : fixed;
    this.seconds = seconds;
    this.fixed = fixed;
    this.messages = fixed == 0 ? FEWEST : fixed;
  }

  /** How many messages a run of the side that was found last should move. */
  int messages() {
    return messages;
  }

  /** No run moves more. */
  int most() {
    return most;
  }

  /** Sizes the next run for so many messages a second. */
  void expect(double rate) {
    if (fixed == 0) {
      messages = (int) Math.max(FEWEST, Math.min(most, rate * seconds));
    }
  }

  /** Keeps the next run short where the side cannot move more than so many messages a second. */
  void expectAtMost(double rate) {
    if (fixed == 0) {
      messages = (int) Math.max(FEWEST, Math.min(messages, rate * seconds));
    }
  }

  /**
   * Runs a side until a run lasts at least half as long as it should.
   *
   * @param warmUp seconds that the runs have to last together, since a worker runs for weeks
   * @return the last run
   */
  Move find(Side side, String name, double warmUp) throws Exception {
    double run = 0;
    Move move;
    int runs = 0;
    boolean tooShort;
    do {
      move = step(side, name + "-" + runs++);
      run += move.seconds();
      tooShort = fixed == 0 && move.seconds() < seconds / 2 && move.messages() < most;
    } while (tooShort || run < warmUp);
    return move;
  }

  /** Runs a side once. */
  Move step(Side side, String name) throws Exception {
    Move move = Alternation.run(side, name, messages);
    learn(move);
    return move;
  }

  private void learn(Move move) {
    expect(Math.min(move.rate(), messages * LARGEST_STEP / seconds));
  }
}
