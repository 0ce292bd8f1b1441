package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.offsets.MessageIdentity;
import java.util.HashMap;
import java.util.Map;

/**
 * What a task's runs on this worker have learned about single messages. Each run works on its own
 * copy, which the engine's thread owns.
 */
final class MessageHistory {
  /** Whether a message has failed the task. */
  enum Failure {
    NONE,
    WITH_OTHER_SETTINGS,
    WITH_THESE_SETTINGS
  }

  private record Key(String queue, String identity) {
    Key(Delivery delivery) {
      this(delivery.queue(), MessageIdentity.of(delivery));
    }
  }

  private final int settingsHash;

  /** The hash of the settings with which each message has last failed the task. */
  private final Map<Key, Integer> failures = new HashMap<>();

  /** The delivery count of each message that was written from the worker's memory. */
  private final Map<Key, Integer> written = new HashMap<>();

  MessageHistory(int settingsHash) {
    this.settingsHash = settingsHash;
  }

  /** Adds what another run has learned, and returns this history. */
  MessageHistory addAll(MessageHistory other) {
    failures.putAll(other.failures);
    written.putAll(other.written);
    return this;
  }

  void failed(Delivery delivery) {
    failures.put(new Key(delivery), settingsHash);
  }

  Failure failureOf(Delivery delivery) {
    Integer settings = failures.isEmpty() ? null : failures.get(new Key(delivery));
    if (settings == null) {
      return Failure.NONE;
    }
    return settings == settingsHash ? Failure.WITH_THESE_SETTINGS : Failure.WITH_OTHER_SETTINGS;
  }

  void writtenFromMemory(Delivery delivery) {
    written.put(new Key(delivery), delivery.deliveryCount());
  }

  /**
   * Whether this is the next delivery of a message that was written from memory. True once for each
   * such message, since a queue may have several equal ones.
   */
  boolean takeWritten(Delivery delivery) {
    return !written.isEmpty() && written.remove(new Key(delivery), delivery.deliveryCount() - 1);
  }
}
