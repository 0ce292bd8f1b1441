package com.babelqueue.connect.bareloop;

import com.babelqueue.connect.harness.TestBroker;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The least that moving messages takes: a broker's own client at its best batching, Kafka's client,
 * settlement after the other side's acknowledgement, and nothing else. A loop keeps the order where
 * its connector does, and holds back no message for a batch when there is no backlog. Found by
 * {@link java.util.ServiceLoader}, one for each broker; the benchmarks run the loops in a JVM of
 * their own and the broker in another. One thread calls it.
 */
public interface BareLoops extends AutoCloseable {
  /** Starts, or finds, the broker to measure with. */
  TestBroker broker();

  /**
   * Connects, also anew after {@link #close}.
   *
   * @param connection as {@link TestBroker#connection} gives it
   * @param underWay how many messages may be with the client, Kafka or the broker at a time; as
   *     many calls are made at once as that takes
   */
  void connect(Map<String, String> connection, int underWay) throws Exception;

  /**
   * Looks at a message that the connector wrote, so that the sink loop writes its like. Not where a
   * message is its body and nothing else.
   */
  default void learn(String queue) throws Exception {}

  /** Moves so many messages into a topic; returns when the last one is settled. */
  void source(String queue, int count, BareTopic topic) throws Exception;

  /** Moves so many records into a queue; returns when the last one is confirmed. */
  void sink(String queue, int count, BareRecords records) throws Exception;

  /**
   * Takes room for so many messages. Every loop has a bound: the clock stops with the last message
   * that arrives, so settlements that lag behind would not be timed.
   *
   * @throws IllegalStateException when none is given back for twenty minutes
   */
  static void take(Semaphore room, int messages) throws InterruptedException {
    if (!room.tryAcquire(messages, 20, TimeUnit.MINUTES)) {
      throw new IllegalStateException("what is under way gets no answer");
    }
  }

  /** Ends this JVM at once, and with it the run; for callbacks, which nobody else hears of. */
  static void fail(Throwable failure) {
    failure.printStackTrace();
    Runtime.getRuntime().halt(1);
  }

  @Override
  void close() throws IOException;
}
