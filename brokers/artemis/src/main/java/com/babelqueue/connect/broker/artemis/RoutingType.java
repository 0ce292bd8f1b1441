package com.babelqueue.connect.broker.artemis;

/** How Artemis routes a message: to one queue of an address, or to all. */
public enum RoutingType {
  ANYCAST,
  MULTICAST
}
