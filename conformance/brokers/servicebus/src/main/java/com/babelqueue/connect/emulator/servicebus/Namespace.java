package com.babelqueue.connect.emulator.servicebus;

import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The entities by their addresses, which Service Bus compares without regard to case. Owned by the
 * server's thread.
 */
final class Namespace {
  private static final String DEAD_LETTERS = "/$deadletterqueue";
  private static final String MANAGEMENT = "/$management";

  private final Clock clock;
  private final Tier tier;
  private final Map<String, Entity> entities = new HashMap<>();

  private final Map<String, Entity> queues = new HashMap<>();

  /** Each topic's subscriptions. */
  private final Map<String, List<Entity>> topics = new HashMap<>();

  Namespace(Tier tier, Clock clock) {
    this.tier = tier;
    this.clock = clock;
  }

  Tier tier() {
    return tier;
  }

  void createQueue(String name, EntityOptions options) {
    queues.put(name, create(name, options));
  }

  void deleteQueue(String name) {
    queues.remove(name);
    entities.remove(key(name));
    entities.remove(key(name) + DEAD_LETTERS);
  }

  /** The queues by name, without their sub-queues. */
  Map<String, Entity> queues() {
    return new TreeMap<>(queues);
  }

  void createTopic(String name) {
    topics.putIfAbsent(key(name), new ArrayList<>());
  }

  /** Null where there is no such topic. */
  List<Entity> subscriptions(String topic) {
    return topics.get(key(topic));
  }

  void createSubscription(String topic, String name, EntityOptions options) {
    topics.get(key(topic)).add(create(topic + "/subscriptions/" + name, options));
  }

  private Entity create(String path, EntityOptions options) {
    Entity deadLetters =
        new Entity(
            path + DEAD_LETTERS,
            EntityOptions.standard().withLockDuration(options.lockDuration()),
            clock,
            null);
    Entity entity = new Entity(path, options, clock, deadLetters);
    entities.put(key(path) + DEAD_LETTERS, deadLetters);
    entities.put(key(path), entity);
    return entity;
  }

  /** What messages are received from; null when there is none of that name. */
  Entity entity(String address) {
    return entities.get(key(address));
  }

  Iterable<Entity> entities() {
    return List.copyOf(entities.values());
  }

  /** Whether this is the address of a management node, whose entity may be gone. */
  static boolean isManagement(String address) {
    return key(address).endsWith(MANAGEMENT);
  }

  /** The entity that a management node belongs to; null when it is no such address. */
  Entity managed(String address) {
    String key = key(address);
    return isManagement(address)
        ? entities.get(key.substring(0, key.length() - MANAGEMENT.length()))
        : null;
  }

  /** Whether messages can be sent there. */
  boolean takesMessages(String address) {
    return topics.containsKey(key(address)) || entities.containsKey(key(address));
  }

  /** The most bytes of one transfer to an address; a topic takes what entities do by default. */
  int maxMessageBytes(String address) {
    Entity entity = entity(address);
    EntityOptions options = entity == null ? EntityOptions.standard() : entity.options();
    return Math.min(tier.messageBytes(), options.maxMessageBytes());
  }

  void send(String address, byte[] encoded) {
    var decoded = MessageCodec.decode(encoded);

    List<Entity> takers = topics.getOrDefault(key(address), List.of());
    if (takers.isEmpty() && entity(address) != null) {
      takers = List.of(entity(address));
    }
    takers.forEach(taker -> taker.add(encoded, decoded));
  }

  /** The Python SDK names entities by their URI, the Java SDK by their path. */
  static String path(String address) {
    return address.contains("://") ? address.replaceFirst("^[a-z]+://[^/]*/?", "") : address;
  }

  /** The same for all spellings of an address. */
  static String key(String address) {
    return address.toLowerCase(Locale.ROOT);
  }
}
