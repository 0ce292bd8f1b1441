package com.babelqueue.connect.sink.servicebus;

import com.azure.messaging.servicebus.ServiceBusSenderAsyncClient;
import reactor.core.publisher.Mono;

/**
 * The sender client of one queue or topic, and whether that entity uses sessions or assigns
 * partitions by message id. Owned by the session's thread.
 */
final class EntityLink {
  final String name;
  final ServiceBusSenderAsyncClient client;

  /** Looks up once whether the entity has sessions; empty if that is unknown. */
  final Mono<Boolean> hasSessions;

  /**
   * Whether the entity derives a message's partition from its id, as partitioned entities with
   * duplicate detection do.
   */
  boolean partitionsById;

  EntityLink(String name, ServiceBusSenderAsyncClient client, Mono<Boolean> hasSessions) {
    this.name = name;
    this.client = client;
    this.hasSessions = hasSessions.cache();
  }
}
