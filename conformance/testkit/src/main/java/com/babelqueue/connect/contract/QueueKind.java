package com.babelqueue.connect.contract;

import com.babelqueue.connect.harness.OrdinaryMessage;
import com.babelqueue.connect.harness.TestBroker;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** One kind of queue in a {@link Deployment}, and what the docs promise for it. One test thread. */
public final class QueueKind {
  /** When a source keeps the queue's order. */
  public enum Ordering {
    NEVER,
    /** While the broker holds messages for a half-open connection, later ones can pass them. */
    UNLESS_HALF_OPEN,
    ALWAYS
  }

  /** Creates a queue. */
  public interface Creator {
    void create(String queue) throws Exception;
  }

  /** Says whether a queue would keep its messages from a new consumer now. */
  public interface Guard {
    boolean holds(String queue) throws Exception;
  }

  /** A connector's settings for its queues and the address of their broker. */
  interface Settings extends BiFunction<String, InetSocketAddress, Map<String, String>> {}

  final String name;
  final TestBroker broker;
  String suffix = "";
  Creator creator;
  Ordering ordering;
  boolean numbered = true;
  boolean keepsMessages;
  boolean creditOnTop;
  boolean fencedPerTask;
  boolean noticesOutages = true;
  Predicate<ConsumerRecord<byte[], byte[]>> displaced = record -> false;
  Guard guard = queue -> true;
  Optional<Settings> source;
  Optional<Settings> sink;
  boolean sinkKeepsOrder;
  Optional<String> sinkGuarantee = Optional.empty();

  /** The broker's usual queue, with sources and sinks. Several kinds may share a broker. */
  public QueueKind(String name, TestBroker broker) {
    this.name = name;
    this.broker = broker;
    creator = broker::createQueue;
    ordering = broker.keepsOrder() ? Ordering.ALWAYS : Ordering.NEVER;
    keepsMessages = broker.keepsMessages();
    source = Optional.of(broker::source);
    sink = Optional.of(broker::sink);
    sinkKeepsOrder = broker.keepsOrder();
  }

  public QueueKind createdBy(Creator other) {
    creator = other;
    return this;
  }

  /** Has the names of its queues end in this. */
  public QueueKind endingIn(String ending) {
    suffix = ending;
    return this;
  }

  public QueueKind ordered(Ordering when) {
    ordering = when;
    return this;
  }

  /** Order is promised over a half-open connection only if this held when it went silent. */
  public QueueKind guardedWhile(Guard condition) {
    guard = condition;
    return this;
  }

  /** The broker numbers nothing, so exactly-once recognizes a redelivery by its content. */
  public QueueKind unnumbered() {
    numbered = false;
    return this;
  }

  /** A task waits only for its own half-open connection, not for that of a queue's last task. */
  public QueueKind fencedPerTask() {
    fencedPerTask = true;
    return this;
  }

  /** A full task also takes what idle queues had credit for, since it must renew those locks. */
  public QueueKind withCreditOnTop() {
    creditOnTop = true;
    return this;
  }

  /** As {@link TestBroker#keepsMessages}. */
  public QueueKind keepingMessages() {
    keepsMessages = true;
    return this;
  }

  /** A source that needs no messages does not notice that its broker is gone. */
  public QueueKind missingOutagesWhileIdle() {
    noticesOutages = false;
    return this;
  }

  /** Such a record shows that the broker itself may have put its message behind later ones. */
  public QueueKind displacing(Predicate<ConsumerRecord<byte[], byte[]>> records) {
    displaced = records;
    return this;
  }

  public QueueKind sourcesWith(Map<String, String> more) {
    source = source.map(settings -> extend(settings, more));
    return this;
  }

  public QueueKind sinksWith(Map<String, String> more) {
    sink = sink.map(settings -> extend(settings, more));
    return this;
  }

  /** The sinks' {@code delivery.guarantee} in the exactly-once run; without one they sit it out. */
  public QueueKind sinksDeliver(String guarantee) {
    sinkGuarantee = Optional.of(guarantee);
    return this;
  }

  public QueueKind withoutSinks() {
    sink = Optional.empty();
    return this;
  }

  public QueueKind withoutSources() {
    source = Optional.empty();
    return this;
  }

  private static Settings extend(Settings settings, Map<String, String> more) {
    return (queues, at) -> {
      Map<String, String> all = settings.apply(queues, at);
      all.putAll(more);
      return all;
    };
  }

  /** Creates a queue, and returns its full name. */
  String create(String queue) throws Exception {
    creator.create(queue + suffix);
    return queue + suffix;
  }

  /** These bodies, without the empty ones if the broker takes none. */
  List<String> sendable(List<String> bodies) {
    OrdinaryMessage empty = new OrdinaryMessage(new byte[0], Map.of(), Map.of());
    boolean takesEmpty = broker.ordinary().map(client -> client.sendable(empty)).isPresent();
    return bodies.stream().filter(body -> takesEmpty || !body.isEmpty()).toList();
  }

  /** Service Bus drops them where a queue has duplicate detection, as some under test have. */
  boolean keepsRepeatedIds() {
    return !broker.dropsRepeatedIds() && !broker.name().equals("servicebus");
  }
}
