package com.babelqueue.connect.emulator.servicebus;

import com.babelqueue.connect.emulator.servicebus.BrokeredMessage.DeadLetterNote;
import com.babelqueue.connect.emulator.servicebus.BrokeredMessage.Lock;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import org.apache.qpid.proton.engine.Delivery;
import org.apache.qpid.proton.message.Message;

/**
 * A queue, a subscription or a dead-letter sub-queue: its messages in the order of their sequence
 * numbers, their locks, and those who receive. Owned by the server's thread.
 */
final class Entity {
  private static final long TICK_NANOS = 50_000_000;

  /** The default window of duplicate detection: {@code duplicate-detection.md}. */
  private static final Duration DUPLICATE_WINDOW = Duration.ofMinutes(10);

  private final String path;
  private final EntityOptions options;
  private final Partitions partitions;
  private final Clock clock;

  /** Takes dead letters; null for a dead-letter sub-queue itself. */
  private final Entity deadLetters;

  private final TreeMap<Long, BrokeredMessage> ready = new TreeMap<>();
  private final Map<UUID, BrokeredMessage> locked = new LinkedHashMap<>();
  private final Map<Long, BrokeredMessage> deferred = new TreeMap<>();
  private final List<Scheduled> scheduled = new ArrayList<>();
  private final Set<ReceiverLink> receivers = new LinkedHashSet<>();
  private final Sessions sessions = new Sessions();
  private final Map<List<Object>, Instant> ids = new HashMap<>();
  private long tickedAt = System.nanoTime();

  /** Whether it lets no receiver in. */
  private boolean disabled;

  /** How many settlements and requests are refused next. */
  private int throttled;

  private int sessionRequests;

  Entity(String path, EntityOptions options, Clock clock, Entity deadLetters) {
    this.path = path;
    this.partitions = new Partitions(options);
    this.options = options;
    this.clock = clock;
    this.deadLetters = deadLetters;
  }

  String path() {
    return path;
  }

  EntityOptions options() {
    return options;
  }

  Partitions partitions() {
    return partitions;
  }

  /** Takes a message that was sent, unless it is a duplicate. */
  void add(byte[] encoded, Message decoded) {
    Object key = partitions.key(decoded);
    if (!isDuplicate(decoded.getMessageId(), key)) {
      enqueue(
          new BrokeredMessage(encoded, decoded.getGroupId(), key, clock.instant()),
          MessageCodec.scheduledFor(decoded));
    }
  }

  /** With partitions, id and partition key decide together ({@code duplicate-detection.md}). */
  private boolean isDuplicate(Object messageId, Object partitionKey) {
    if (!options.duplicateDetection() || messageId == null) {
      return false;
    }
    List<Object> id = Arrays.asList(messageId, partitionKey);
    if (ids.getOrDefault(id, Instant.MIN).plus(DUPLICATE_WINDOW).isAfter(clock.instant())) {
      return true;
    }
    ids.put(id, clock.instant());
    return false;
  }

  boolean isDisabled() {
    return disabled;
  }

  void disable(boolean disable) {
    disabled = disable;
  }

  void throttle(int answers) {
    throttled = answers;
  }

  /** Whether it refuses the next settlement or request; counts it. */
  boolean isThrottled() {
    return throttled > 0 && throttled-- > 0;
  }

  int readyCount() {
    return ready.size();
  }

  int lockedCount() {
    return locked.size();
  }

  /** Messages that no receiver gets without asking for them: deferred and scheduled ones. */
  int setAsideCount() {
    return deferred.size() + scheduled.size();
  }

  int deadLetterCount() {
    return deadLetters.readyCount() + deadLetters.lockedCount();
  }

  int receiverCount() {
    return receivers.size();
  }

  void countSessionRequest() {
    sessionRequests++;
  }

  int sessionRequests() {
    return sessionRequests;
  }

  private void enqueue(BrokeredMessage message, Instant at) {
    if (at != null && at.isAfter(clock.instant())) {
      scheduled.add(new Scheduled(message, at));
      return;
    }
    message.sequence(partitions.nextSequence(message.partitionKey()));
    makeReady(message);
    pump();
  }

  private void makeReady(BrokeredMessage message) {
    ready.put(message.sequence(), message);
    sessions.add(message);
  }

  void attach(ReceiverLink receiver) {
    receivers.add(receiver);
  }

  /**
   * Locks a session for a receiver.
   *
   * @param wanted a session's id; null for any that has messages and is free
   * @return whether there was one
   */
  boolean lockSession(ReceiverLink receiver, String wanted) {
    String id = wanted == null ? sessions.nextFree() : wanted;
    if (id == null || !sessions.isFree(id)) {
      return false;
    }
    receiver.sessionId(id);
    sessions.lock(id, receiver, lockEnd());
    receivers.add(receiver);
    return true;
  }

  /** Null when nobody holds it. */
  Instant sessionLockedUntil(String id) {
    return sessions.lockedUntil(id);
  }

  /** The new end of a session's lock; null when nobody holds it. */
  Instant renewSession(String id) {
    Instant until = lockEnd();
    return sessions.renew(id, until) ? until : null;
  }

  /**
   * Takes a receiver off that its client has closed. Its locks stay until they expire, and are good
   * through the management node (azure-sdk-for-js issue 8283). A session is free at once, and its
   * messages go back without a delivery being counted ({@code message-sessions.md}).
   */
  void detach(ReceiverLink receiver) {
    if (receivers.remove(receiver) && receiver.sessionId() != null) {
      sessions.free(receiver);
      giveBack(message -> message.lock().holder() == receiver, false);
    }
    pump();
  }

  /**
   * Takes a receiver off whose connection broke, or that the service detached. Its locks can no
   * longer be used ({@code message-transfers-locks-settlement.md}; azure-sdk-for-net issue 30310),
   * and its messages come again only when the locks expire (issue 25275). A session's lock stands
   * for those of its messages ({@code message-sessions.md}), so it is treated alike.
   */
  void lose(ReceiverLink receiver) {
    receivers.remove(receiver);
    receiver.lose();
  }

  /** Hands out whatever somebody has credit for. */
  void pump() {
    for (ReceiverLink receiver : List.copyOf(receivers)) {
      while (receiver.hasCredit()) {
        BrokeredMessage next = nextFor(receiver);
        if (next == null) {
          break;
        }
        ready.remove(next.sequence());
        sessions.remove(next);
        Lock lock = receiver.deliver(next, lockEndFor(receiver));
        if (lock != null) {
          next.lock(lock);
          locked.put(lock.token(), next);
        }
      }
    }
  }

  private BrokeredMessage nextFor(ReceiverLink receiver) {
    return receiver.sessionId() == null
        ? partitions.next(ready)
        : sessions.first(receiver.sessionId());
  }

  private Instant lockEndFor(ReceiverLink receiver) {
    return receiver.sessionId() == null ? lockEnd() : sessions.lockedUntil(receiver.sessionId());
  }

  private Instant lockEnd() {
    return clock.instant().plus(options.lockDuration());
  }

  /** Whether a token stands for a lock that is still held. */
  boolean holds(UUID token) {
    return locked.containsKey(token) && !locked.get(token).lock().holder().isLost();
  }

  /** The token under which a delivery is locked; null when its lock is gone. */
  @SuppressWarnings("ReferenceEquality")
  UUID tokenOf(BrokeredMessage message, Delivery delivery) {
    Lock lock = message.lock();
    return lock != null && lock.delivery() == delivery ? lock.token() : null;
  }

  Instant renew(UUID token) {
    BrokeredMessage message = locked.get(token);
    Instant until = lockEnd();
    message.lock(message.lock().until(until));
    return until;
  }

  void settle(UUID token, Outcome outcome) {
    BrokeredMessage message = locked.remove(token);
    message.lock(null);
    switch (outcome.kind()) {
      case COMPLETE -> {}
      case ABANDON -> giveBack(message, true);
      case RELEASE -> giveBack(message, false);
      case DEFER -> deferred.put(message.sequence(), message);
      case DEAD_LETTER -> deadLetter(message, outcome.note());
    }
    pump();
  }

  /** Ready messages, without locking them. */
  List<BrokeredMessage> peek(long fromSequence, int count) {
    return ready.tailMap(fromSequence, true).values().stream().limit(count).toList();
  }

  private void giveBack(Predicate<BrokeredMessage> which, boolean failed) {
    List<BrokeredMessage> back = locked.values().stream().filter(which).toList();
    for (BrokeredMessage message : back) {
      locked.remove(message.lock().token());
      message.lock(null);
      giveBack(message, failed);
    }
  }

  private void giveBack(BrokeredMessage message, boolean failed) {
    if (failed) {
      message.countFailedDelivery();
    }
    if (message.deliveryCount() >= options.maxDeliveryCount() && deadLetters != null) {
      deadLetter(
          message,
          new DeadLetterNote(
              "MaxDeliveryCountExceeded",
              "Message could not be consumed in time or was given back"));
    } else {
      makeReady(message);
    }
  }

  private void deadLetter(BrokeredMessage message, DeadLetterNote note) {
    if (deadLetters != null) {
      deadLetters.enqueue(message.asDeadLetter(note), null);
    }
  }

  /** Lets time pass: expired locks go back, scheduled messages come in. */
  void tick() {
    // Each looks at all locks; with every frame, that would make a client slower the more it holds.
    // Paced by real time: a test's clock may move by a millisecond and then stand still.
    if (System.nanoTime() - tickedAt >= TICK_NANOS) {
      tickedAt = System.nanoTime();
      tick(clock.instant());
    }
  }

  /**
   * @param now what time it is for this entity, such as one at which all locks are over
   */
  void tick(Instant now) {
    boolean changed = false;
    for (ReceiverLink loser : sessions.expire(now)) {
      giveBack(message -> message.lock().holder() == loser, true);
      receivers.remove(loser);
      loser.detach(Refusal.SESSION_LOCK_LOST.at(path));
      changed = true;
    }
    int before = locked.size();
    giveBack(
        message ->
            message.lock().holder().sessionId() == null && message.lock().until().isBefore(now),
        true);
    changed |= locked.size() != before;
    List<Scheduled> due = scheduled.stream().filter(entry -> !entry.at().isAfter(now)).toList();
    scheduled.removeAll(due);
    due.forEach(entry -> enqueue(entry.message(), null));
    if (changed) {
      pump();
    }
  }

  private record Scheduled(BrokeredMessage message, Instant at) {}
}
