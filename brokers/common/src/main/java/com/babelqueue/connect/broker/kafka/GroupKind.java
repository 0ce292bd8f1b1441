package com.babelqueue.connect.broker.kafka;

import java.util.Optional;

/** The kinds of Kafka group that read topics. */
public enum GroupKind {
  CONSUMER("consumer groups"),
  SHARE("share groups"),

  /** A Kafka Streams application with {@code group.protocol=streams}. */
  STREAMS("Streams groups");

  private final String plural;

  GroupKind(String plural) {
    this.plural = plural;
  }

  public String plural() {
    return plural;
  }

  /** Returns the kind of a listed group; empty if it reads no topic, as Connect's own group. */
  static Optional<GroupKind> ofProtocol(String protocol) {
    return switch (protocol) {
      // A group that only commits offsets has no protocol.
      case "", "consumer" -> Optional.of(CONSUMER);
      case "share" -> Optional.of(SHARE);
      case "streams" -> Optional.of(STREAMS);
      default -> Optional.empty();
    };
  }
}
