package com.babelqueue.connect.emulator.servicebus;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The sessions of an entity: their ready messages, and who has locked them for how long. Owned by
 * the server's thread.
 */
final class Sessions {
  private final Map<String, Held> held = new HashMap<>();

  /** By session and sequence number, so that the backlog of one session slows no other. */
  private final Map<String, TreeMap<Long, BrokeredMessage>> ready = new HashMap<>();

  /** Notes a message that has become ready. */
  void add(BrokeredMessage message) {
    if (message.sessionId() != null) {
      ready
          .computeIfAbsent(message.sessionId(), id -> new TreeMap<>())
          .put(message.sequence(), message);
    }
  }

  /** Notes that a message was handed out. */
  void remove(BrokeredMessage message) {
    TreeMap<Long, BrokeredMessage> messages = ready.get(message.sessionId());
    if (messages != null) {
      messages.remove(message.sequence());
      if (messages.isEmpty()) {
        ready.remove(message.sessionId());
      }
    }
  }

  /** A session's next message; null when none is ready. */
  BrokeredMessage first(String sessionId) {
    TreeMap<Long, BrokeredMessage> messages = ready.get(sessionId);
    return messages == null ? null : messages.firstEntry().getValue();
  }

  /** The free session with the lowest sequence number; null when no free one has a message. */
  String nextFree() {
    return ready.keySet().stream()
        .filter(this::isFree)
        .min(Comparator.comparing(id -> ready.get(id).firstKey()))
        .orElse(null);
  }

  boolean isFree(String sessionId) {
    return !held.containsKey(sessionId);
  }

  void lock(String sessionId, ReceiverLink holder, Instant until) {
    held.put(sessionId, new Held(holder, until));
  }

  /** Null when nobody holds it. */
  Instant lockedUntil(String sessionId) {
    Held session = held.get(sessionId);
    return session == null ? null : session.until();
  }

  /** Whether it was held and is locked until then now. */
  boolean renew(String sessionId, Instant until) {
    Held session = held.get(sessionId);
    if (session == null || session.holder().isLost()) {
      return false;
    }
    lock(sessionId, session.holder(), until);
    return true;
  }

  void free(ReceiverLink holder) {
    held.values().removeIf(session -> session.holder() == holder);
  }

  /** Frees the sessions whose time is up and returns those who held them. */
  List<ReceiverLink> expire(Instant now) {
    List<ReceiverLink> expired = new ArrayList<>();
    held.values()
        .removeIf(session -> session.until().isBefore(now) && expired.add(session.holder()));
    return expired;
  }

  private record Held(ReceiverLink holder, Instant until) {}
}
