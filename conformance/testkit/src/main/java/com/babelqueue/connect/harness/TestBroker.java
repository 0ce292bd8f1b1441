package com.babelqueue.connect.harness;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A real broker with the plain client that an application would use: the other side of a queue for
 * the tests of sources and sinks, the quickstart, the benchmarks and the interop tests. There is
 * one for each broker, in {@code conformance/brokers}; what only that broker can do is a method of
 * its class, and what only one user needs stays with that user. One test thread.
 *
 * <p>Maps of settings are copies that the caller may change. Where they take an address, it is
 * {@link #address()} or that of a proxy in front of it.
 */
public interface TestBroker extends AutoCloseable {
  /** A part of every secret in {@link #logins} that a test can choose. */
  String CANARY = "CANARY";

  /** The broker's name in folders, packages and examples, such as {@code redis}. */
  String name();

  /** Names product, version and how it was come by, for a person. */
  String describe();

  /** Where the broker listens. */
  InetSocketAddress address();

  /** The settings by which every connector of this broker reaches it: its address, then a login. */
  Map<String, String> connection(InetSocketAddress at);

  /**
   * Settings with secrets, each of which takes the place of {@link #connection}. The first lets in;
   * all others are refused, such as a wrong password and a malformed address.
   */
  List<Map<String, String>> logins(InetSocketAddress at) throws Exception;

  /** Who gives connectors their rights at this broker. */
  Administrator administrator();

  /**
   * The settings of a source with its class, without topic, name and converters.
   *
   * @param queues one or more, with commas between them
   */
  Map<String, String> source(String queues, InetSocketAddress at);

  /** The settings of a sink with its class, without topics, name and converters. */
  Map<String, String> sink(String queue, InetSocketAddress at);

  /**
   * What {@link #source} and {@link #sink} have in common.
   *
   * @param type the connector's class below {@code com.babelqueue.connect}
   * @param queueKey its setting for queues
   */
  default Map<String, String> connector(
      String type, String queueKey, String queue, InetSocketAddress at) {
    Map<String, String> settings = connection(at);
    settings.put("connector.class", "com.babelqueue.connect." + type);
    settings.put(queueKey, queue);
    return settings;
  }

  /**
   * Creates a queue, or empties the one that is there. It holds tens of thousands of small
   * messages; where the broker locks messages, locks last well over ten seconds.
   */
  void createQueue(String name) throws Exception;

  /** Deletes a queue, or makes it unreadable until it is created again; false where it cannot. */
  default boolean breakQueue(String name) throws Exception {
    return false;
  }

  /** Sends bodies in this order, with nothing beside them. */
  void send(String queue, List<String> bodies) throws Exception;

  /** Sends one message with its native fields and headers. */
  void send(String queue, NativeMessage message) throws Exception;

  /**
   * Messages that this broker takes and that its client or a connector may stumble over, by what is
   * odd about each; {@code SourceContract} sends them all among ordinary ones.
   *
   * <p>Here belongs what only this broker can carry: a missing body or one in several parts, types
   * and nesting that the client's decoder may not know, text that is no UTF-8, names and values at
   * their limits, what the documentation calls reserved or forbidden, and the fields that broker,
   * client and connector write themselves, with values that none of them would write. Odd bodies
   * are sent to every broker and are not repeated here, nor is what is too large for Kafka.
   */
  default Map<String, OddMessage> oddMessages() {
    throw new UnsupportedOperationException(name() + " names no odd messages yet");
  }

  /**
   * Receives and settles up to {@code count} messages as another consumer of the queue would, in
   * the order in which the broker gives them.
   *
   * @return what came before the limit was over
   */
  List<NativeMessage> take(String queue, int count, Duration limit) throws Exception;

  /** What a source needs beside {@link #source} to look up a queue's settings. */
  default Map<String, String> lookups() {
    return Map.of();
  }

  /** The client for messages with properties and typed headers; empty skips their contract. */
  default Optional<OrdinaryClient> ordinary() {
    return Optional.empty();
  }

  /** The same as the queue's only consumer, where one of several is promised no order. */
  default List<NativeMessage> takeAlone(String queue, int count, Duration limit) throws Exception {
    return take(queue, count, limit);
  }

  /**
   * What a consumer does that fails: it receives a message and gives it back, and the broker counts
   * that.
   */
  default void deliverInVain(String queue) throws Exception {
    throw new UnsupportedOperationException(name() + " counts no deliveries");
  }

  /** Messages that a consumer could receive now; exact once the queue is at rest. */
  long ready(String queue) throws Exception;

  /** Messages not settled, whoever has received them; exact once the queue is at rest. */
  long unsettled(String queue) throws Exception;

  /** Whether one consumer of one queue sees the order in which messages were sent. */
  default boolean keepsOrder() {
    return true;
  }

  /**
   * Whether messages stay when they were read, as those of a stream do. Then each reader gets all,
   * nothing is settled, and {@link #ready} and {@link #unsettled} are 0.
   */
  default boolean keepsMessages() {
    return false;
  }

  /** Whether a second message with the id of one that came shortly before is dropped. */
  default boolean dropsRepeatedIds() {
    return false;
  }

  /** Whether the broker has a place for headers beside the body. */
  default boolean carriesHeaders() {
    return true;
  }

  /** Stops what was started and leaves alone what was found; never throws. */
  @Override
  void close();
}
