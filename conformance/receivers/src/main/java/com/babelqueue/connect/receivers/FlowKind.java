package com.babelqueue.connect.receivers;

import com.babelqueue.connect.harness.TestBroker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One kind of queue in a {@link FlowContract}, and what the docs promise for it. */
public final class FlowKind {
  /** Something that an operator does to a queue. */
  public interface Operation {
    void on(String queue) throws Exception;
  }

  /** Sends bodies in this order. */
  public interface Producer {
    void send(String queue, List<String> bodies) throws Exception;
  }

  final String name;
  final TestBroker broker;
  final List<String> rows = new ArrayList<>(List.of("source"));
  String suffix = "";
  Map<String, String> settings = Map.of();
  Operation creator;
  Producer producer;
  Operation purge;

  /** Null where the broker cannot replay. */
  Operation reset;

  boolean ordered;
  boolean keepsMessages;
  boolean soleConsumer;
  int inFlight = 400;
  int heldWithGuide;
  int heldByAdministrator;
  boolean holdsExactly = true;

  /** The broker's usual queue. Several kinds may share a broker, which the contract closes. */
  public FlowKind(String name, TestBroker broker) {
    this.name = name;
    this.broker = broker;
    creator = broker::createQueue;
    producer = broker::send;
    purge = queue -> broker.take(queue, (int) broker.ready(queue), FlowContract.LIMIT);
    ordered = broker.keepsOrder();
  }

  public FlowKind createdBy(Operation other) {
    creator = other;
    return this;
  }

  /** Has the names of its queues end in this. */
  public FlowKind endingIn(String ending) {
    suffix = ending;
    return this;
  }

  /** Sends to several groups or sessions, between which there is no order. */
  public FlowKind groupedBy(Producer other) {
    producer = other;
    ordered = false;
    return this;
  }

  /** Names the broker's own way to purge; by default an operator receives and deletes. */
  public FlowKind purgedBy(Operation other) {
    purge = other;
    return this;
  }

  /** Names the way to have all messages delivered again. */
  public FlowKind resetBy(Operation operation) {
    reset = operation;
    return this;
  }

  public FlowKind with(Map<String, String> sourceSettings) {
    settings = sourceSettings;
    return this;
  }

  /** Adds a row of the guide's permissions to the row "source". */
  public FlowKind granting(String row) {
    rows.add(row);
    return this;
  }

  /** The queue serves one consumer at a time, and a paused source stays that consumer. */
  public FlowKind forOneConsumer() {
    soleConsumer = true;
    return this;
  }

  /** Each reader gets all messages, and nobody can purge them, as on a RabbitMQ stream. */
  public FlowKind keepingMessages() {
    keepsMessages = true;
    return this;
  }

  /** Sets how many small messages must be in flight at once. */
  public FlowKind inFlight(int atLeast) {
    inFlight = atLeast;
    return this;
  }

  /** Sets how many messages a paused source holds, so that they outlive a purge. */
  public FlowKind holding(int withGuide, int asAdministrator) {
    heldWithGuide = withGuide;
    heldByAdministrator = asAdministrator;
    return this;
  }

  /** The same as an upper limit, where the credit that is left at a pause varies. */
  public FlowKind holdingUpTo(int withGuide, int asAdministrator) {
    holdsExactly = false;
    return holding(withGuide, asAdministrator);
  }
}
