package com.babelqueue.connect.broker.kafka;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Sends the requests about groups that an older worker's Kafka client lacks. Such a client lists
 * only consumer groups, so it is never asked about the other kinds. Stateless.
 */
final class ConsumerGroups {
  private ConsumerGroups() {}

  @SuppressWarnings("removal") // Clients before Kafka 4.1 have only listConsumerGroups.
  static KafkaFuture<Map<String, GroupKind>> list(Admin admin) {
    try {
      return Listing.of(admin);
    } catch (LinkageError e) {
      return admin
          .listConsumerGroups()
          .valid()
          .thenApply(groups -> {
            Map<String, GroupKind> kinds = new TreeMap<>();
            groups.forEach(group -> kinds.put(group.groupId(), GroupKind.CONSUMER));
            return kinds;
          });
    }
  }

  /** Requests the topics that each share group has subscribed to, whether or not it runs. */
  static Map<String, KafkaFuture<Set<String>>> topicsOfShareGroups(
      Admin admin, Collection<String> groups) {
    try {
      return Listing.topicsOfShareGroups(admin, groups);
    } catch (LinkageError e) {
      // Kafka 4.1's client lists share groups, but has only a preview of the call for their
      // offsets.
      return Map.of();
    }
  }

  static Map<String, KafkaFuture<Set<String>>> topicsOfStreamsGroups(
      Admin admin, Collection<String> groups) {
    try {
      return Listing.topicsOfStreamsGroups(admin, groups);
    } catch (LinkageError e) {
      // Kafka 4.0's client lists Streams groups, but cannot describe them.
      return Map.of();
    }
  }

  static Map<ConfigResource, KafkaFuture<Config>> settings(Admin admin, Collection<String> groups) {
    return Listing.settings(admin, groups);
  }

  /** Holds every use of the newer API, so that the outer class links on any client. */
  private static final class Listing {
    static KafkaFuture<Map<String, GroupKind>> of(Admin admin) {
      // The options' filters need newer brokers.
      return admin
          .listGroups()
          .valid()
          .thenApply(groups -> {
            Map<String, GroupKind> kinds = new TreeMap<>();
            for (GroupListing group : groups) {
              GroupKind.ofProtocol(group.protocol())
                  .ifPresent(kind -> kinds.put(group.groupId(), kind));
            }
            return kinds;
          });
    }

    static Map<String, KafkaFuture<Set<String>>> topicsOfShareGroups(
        Admin admin, Collection<String> groups) {
      Map<String, ListShareGroupOffsetsSpec> wanted = new HashMap<>();
      groups.forEach(group -> wanted.put(group, new ListShareGroupOffsetsSpec()));
      ListShareGroupOffsetsResult sent = admin.listShareGroupOffsets(wanted);
      Map<String, KafkaFuture<Set<String>>> topics = new HashMap<>();
      for (String group : groups) {
        topics.put(
            group,
            sent.partitionsToOffsetInfo(group)
                .thenApply(offsets ->
                    offsets.keySet().stream()
                        .map(TopicPartition::topic)
                        .collect(Collectors.toSet())));
      }
      return topics;
    }

    static Map<String, KafkaFuture<Set<String>>> topicsOfStreamsGroups(
        Admin admin, Collection<String> groups) {
      Map<String, KafkaFuture<Set<String>>> topics = new HashMap<>();
      for (var group : admin.describeStreamsGroups(groups).describedGroups().entrySet()) {
        topics.put(
            group.getKey(),
            group
                .getValue()
                .thenApply(found ->
                    found.subtopologies().stream()
                        .flatMap(part -> part.sourceTopics().stream())
                        .collect(Collectors.toSet())));
      }
      return topics;
    }

    static Map<ConfigResource, KafkaFuture<Config>> settings(
        Admin admin, Collection<String> groups) {
      List<ConfigResource> resources =
          groups.stream().map(id -> new ConfigResource(ConfigResource.Type.GROUP, id)).toList();
      return admin.describeConfigs(resources).values();
    }
  }
}
