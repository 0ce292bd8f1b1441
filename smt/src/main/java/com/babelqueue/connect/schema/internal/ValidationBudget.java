package com.babelqueue.connect.schema.internal;

import com.networknt.schema.SchemaException;

/**
 * Counts and limits the work of validating one value, so that no message can stall a task. A step
 * applies one keyword or property of a schema. Not thread-safe.
 */
public final class ValidationBudget {
  /** Under a second of work. */
  private static final long MAX_STEPS = 12_000_000;

  /** The size beyond which the limit grows in proportion: Kafka's default limit for a record. */
  private static final int USUAL_BYTES = 1 << 20;

  /** How many character reads or comparisons take about as long as one step. */
  private static final int READS_PER_STEP = 10;

  /**
   * Signals that the budget is used up. Its message describes the fault for a refused record. The
   * library would log another type of exception, with member names from the payload.
   */
  public static final class Exceeded extends SchemaException {
    private static final long serialVersionUID = 1L;

    private Exceeded(long steps) {
      super(
          "validation takes more than "
              + steps
              + " steps; send a smaller message, or simplify the schema's alternatives and patterns");
    }
  }

  private long maxReads;
  private long reads;

  /** Starts the count for a value whose JSON has the given size. */
  public void reset(int bytes) {
    maxReads = MAX_STEPS * Math.max(bytes, USUAL_BYTES) / USUAL_BYTES * READS_PER_STEP;
    reads = 0;
  }

  void step() {
    read(READS_PER_STEP);
  }

  public void read(long count) {
    reads += count;
    if (reads > maxReads) {
      throw new Exceeded(maxReads / READS_PER_STEP);
    }
  }

  long readsLeft() {
    return maxReads - reads;
  }

  /** Returns the steps taken since {@link #reset}. */
  public long steps() {
    return reads / READS_PER_STEP;
  }
}
