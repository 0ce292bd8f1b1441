package com.babelqueue.connect.source.redis;

import java.time.Duration;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/**
 * Elements of one queue that were received while the server could not move them to the processing
 * list, as when it is out of memory. They stay in the queue until settled. Nothing else is received
 * meanwhile, since a pull would read the same elements.
 *
 * <p>Elements are compared by identity, since several may be equal. Thread-safe: the pull thread
 * adds them, and the settling and recovery threads remove them.
 */
final class UnmovedElements {
  /** The unmoved elements; guarded by this. */
  private final Set<byte[]> elements = Collections.newSetFromMap(new IdentityHashMap<>());

  /**
   * Whether a settlement is running, whose elements have left {@link #elements} but may still be in
   * the queue. Guarded by this.
   */
  private boolean leaving;

  synchronized void add(List<byte[]> read) {
    elements.addAll(read);
  }

  synchronized boolean has(byte[] element) {
    return elements.contains(element);
  }

  /**
   * Removes an element that is about to be settled; {@link #settled} must follow.
   *
   * @return false if the element was moved to the processing list as usual
   */
  synchronized boolean take(byte[] element) {
    boolean taken = elements.remove(element);
    leaving |= taken;
    return taken;
  }

  /** Lets pulls continue, after the server has responded to the settlement. */
  synchronized void settled() {
    leaving = false;
    notifyAll();
  }

  /**
   * Keeps only these elements; the others never reached the engine before the connection was lost.
   */
  synchronized void keep(Set<byte[]> received) {
    elements.retainAll(received);
    settled();
  }

  /** Waits until no unmoved element is left; false on a timeout. */
  synchronized boolean awaitNone(Duration limit) throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    long left = limit.toMillis();
    while ((leaving || !elements.isEmpty()) && left > 0) {
      wait(left);
      left = (end - System.nanoTime()) / 1_000_000;
    }
    return !leaving && elements.isEmpty();
  }
}
