package com.babelqueue.connect.broker.artemis.internal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.qpid.jms.meta.JmsProducerId;
import org.jspecify.annotations.Nullable;

/**
 * Collects sends and acknowledgements, so that many share one wake-up of the client's thread and
 * one socket write. JMS calls cannot take a batch argument, so a batch belongs to the thread that
 * opened it. Other requests are not batched, and may reach the broker before an open batch's
 * writes.
 */
public final class WriteBatch {
  /** The number of writes that triggers a flush, so the broker can work while more are prepared. */
  private static final int MAX_WRITES = 100;

  private static final ThreadLocal<WriteBatch> OPEN = new ThreadLocal<>();

  /** Each producer's known remaining credit, in messages. */
  private final Map<JmsProducerId, Integer> credit = new HashMap<>();

  private List<Runnable> writes = new ArrayList<>();

  /** The connection for the pending {@link #writes}. */
  private @Nullable TolerantProvider provider;

  private boolean waitsForCredit = true;

  private WriteBatch() {}

  /** Opens this thread's batch. Call {@link #close} in a {@code finally} block. */
  public static WriteBatch open() {
    WriteBatch batch = new WriteBatch();
    OPEN.set(batch);
    return batch;
  }

  static @Nullable WriteBatch current() {
    return OPEN.get();
  }

  void add(TolerantProvider target, Runnable write) {
    if (!target.equals(provider)) {
      flush();
      provider = target;
    }
    writes.add(write);
    if (writes.size() == MAX_WRITES) {
      flush();
    }
  }

  /** Makes this batch's later sends time out at once if their producer has no link credit. */
  public void failWithoutCredit() {
    waitsForCredit = false;
  }

  boolean waitsForCredit() {
    return waitsForCredit;
  }

  /** Uses up one of the producer's link credits; returns false if it has no known credit. */
  boolean takeCredit(JmsProducerId producer) {
    int left = credit.getOrDefault(producer, 0);
    if (left > 0) {
      credit.put(producer, left - 1);
    }
    return left > 0;
  }

  /**
   * Records a producer's credit. Called on the client's thread while the batch's owner waits for a
   * send.
   */
  void setCredit(JmsProducerId producer, int left) {
    credit.put(producer, left);
  }

  void flush() {
    if (provider != null && !writes.isEmpty()) {
      provider.write(writes);
      writes = new ArrayList<>();
    }
  }

  /** Passes the remaining writes to the client's thread, without waiting. */
  public void close() {
    OPEN.remove();
    flush();
  }
}
