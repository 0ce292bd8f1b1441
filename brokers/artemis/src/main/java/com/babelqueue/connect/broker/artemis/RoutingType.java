package com.babelqueue.connect.broker.artemis;

/** Artemis' two ways to hand a message on: to one queue of an address, or to all. */
public enum RoutingType {
  ANYCAST,
  MULTICAST
}
