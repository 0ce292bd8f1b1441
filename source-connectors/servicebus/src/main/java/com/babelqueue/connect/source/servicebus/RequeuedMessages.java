package com.babelqueue.connect.source.servicebus;

import com.babelqueue.connect.broker.servicebus.EntityPath;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The messages that {@link Overflow} has requeued and that have not come again. Until they have,
 * their entity gets credit by the largest of them, and they are kept whatever their size: so flow
 * control costs a message one delivery at most. Thread-safe.
 */
final class RequeuedMessages {
  /** After so many other messages of their entity, another consumer must have taken them. */
  private static final int MOST_OTHERS = 2_000;

  /** Guarded by this. */
  private final Map<EntityPath, Expected> expected = new HashMap<>();

  synchronized void add(EntityPath entity, long sequenceNumber, int size) {
    Expected ofEntity = expected.computeIfAbsent(entity, any -> new Expected());
    ofEntity.sequenceNumbers.add(sequenceNumber);
    ofEntity.largest = Math.max(ofEntity.largest, Math.max(1, size));
    ofEntity.others = 0;
  }

  /** Notes a message that has come, and says whether it is one of these. */
  synchronized boolean arrived(EntityPath entity, long sequenceNumber) {
    Expected ofEntity = expected.get(entity);
    if (ofEntity == null) {
      return false;
    }
    boolean requeued = ofEntity.sequenceNumbers.remove(sequenceNumber);
    ofEntity.others = requeued ? 0 : ofEntity.others + 1;
    if (ofEntity.sequenceNumbers.isEmpty() || ofEntity.others >= MOST_OTHERS) {
      expected.remove(entity);
    }
    return requeued;
  }

  /** The bytes of the largest that is expected of an entity; 0 when none is. */
  synchronized int largest(EntityPath entity) {
    Expected ofEntity = expected.get(entity);
    return ofEntity == null ? 0 : ofEntity.largest;
  }

  synchronized boolean isEmpty() {
    return expected.isEmpty();
  }

  private static final class Expected {
    private final Set<Long> sequenceNumbers = new HashSet<>();
    private int largest;
    private int others;
  }
}
