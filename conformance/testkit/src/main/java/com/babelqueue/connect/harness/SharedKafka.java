package com.babelqueue.connect.harness;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * One Kafka node for all quick tests of a JVM, which ends with that JVM. PIT would repeat a start
 * in a {@code @BeforeAll} for each test of each mutant. Thread-safe.
 */
public final class SharedKafka {
  private static KafkaServer running;

  private SharedKafka() {}

  /** Returns the node, and starts it at the first call. Do not close it. */
  public static synchronized KafkaServer get() {
    if (running == null) {
      running = KafkaServer.startWithUsers();
      Runtime.getRuntime().addShutdownHook(new Thread(running::close));
    }
    return running;
  }

  /** Creates a topic with one partition, unless it exists. */
  public static synchronized void ensureTopic(String name) {
    if (!get().topics().contains(name)) {
      get().createTopic(name, 1, Map.of());
    }
  }

  /** A permission for one topic or group. */
  public record Grant(ResourceType type, String name, AclOperation operation) {
    public static Grant onTopic(String name, AclOperation operation) {
      return new Grant(ResourceType.TOPIC, name, operation);
    }

    private AclBinding to(String user) {
      return new AclBinding(
          new ResourcePattern(type, name, PatternType.LITERAL),
          new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }
  }

  /** Returns a connector's {@code kafka.*} settings for a new user with only these permissions. */
  public static Map<String, String> userWith(Grant... permissions)
      throws ExecutionException, InterruptedException {
    String user = UUID.randomUUID().toString();
    List<AclBinding> grants = Stream.of(permissions).map(grant -> grant.to(user)).toList();
    try (Admin admin = get().admin()) {
      admin.createAcls(grants).all().get();
      // The controller answers before the broker has the grants.
      Await.until(
          "the broker has the grants",
          Duration.ofSeconds(30),
          () -> admin.describeAcls(AclBindingFilter.ANY).values().get().containsAll(grants));
    }
    Map<String, String> settings = new HashMap<>();
    get()
        .login(user)
        .forEach(
            (key, value) ->
                settings.put(
                    key.equals("bootstrap.servers") ? "kafka." + key : "kafka.client." + key,
                    value));
    return settings;
  }

  /** Commits a group's offset for the only partition of a topic, which is created if need be. */
  public static void commit(String group, String topic, long offset, String metadata)
      throws ExecutionException, InterruptedException {
    ensureTopic(topic);
    var offsets = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset, metadata));
    try (Admin admin = get().admin()) {
      admin.alterConsumerGroupOffsets(group, offsets).all().get();
    }
  }
}
