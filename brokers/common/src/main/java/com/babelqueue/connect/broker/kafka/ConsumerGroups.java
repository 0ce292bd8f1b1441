package com.babelqueue.connect.broker.kafka;

import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.common.KafkaFuture;

/** Lists the ids of consumer groups with the call that the worker's Kafka client has. Stateless. */
final class ConsumerGroups {
  private ConsumerGroups() {}

  @SuppressWarnings("removal") // Clients before Kafka 4.1 have only listConsumerGroups.
  static KafkaFuture<List<String>> list(Admin admin) {
    try {
      return Listing.of(admin);
    } catch (LinkageError e) {
      return admin
          .listConsumerGroups()
          .valid()
          .thenApply(groups -> groups.stream().map(group -> group.groupId()).toList());
    }
  }

  /** Holds every use of the newer API, so that the outer class links on any client. */
  private static final class Listing {
    static KafkaFuture<List<String>> of(Admin admin) {
      // A group that only commits offsets has no protocol. The options' filters need newer brokers.
      return admin
          .listGroups()
          .valid()
          .thenApply(groups ->
              groups.stream()
                  .filter(
                      group -> group.protocol().isEmpty() || group.protocol().equals("consumer"))
                  .map(GroupListing::groupId)
                  .toList());
    }
  }
}
