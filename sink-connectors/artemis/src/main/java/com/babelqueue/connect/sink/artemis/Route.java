package com.babelqueue.connect.sink.artemis;

import com.babelqueue.connect.broker.artemis.RoutingType;
import org.jspecify.annotations.Nullable;

/**
 * The address and routing type by which a producer reaches a destination.
 *
 * @param name what the producer attaches to
 * @param unchecked true if the address was not checked for a queue of that type
 * @param creates whether attaching is known to change the broker's addresses or queues
 * @param fallback the queue as {@code address::queue}, for a user who may send to the queue but not
 *     to its address; null if there is no fallback
 */
record Route(
    String name, RoutingType type, boolean unchecked, boolean creates, @Nullable String fallback) {
  Route(String name, RoutingType type, boolean unchecked, boolean creates) {
    this(name, type, unchecked, creates, null);
  }

  /** Whether both routes can use the same producer. */
  boolean leadsTo(Route other) {
    return name.equals(other.name) && type == other.type;
  }
}
