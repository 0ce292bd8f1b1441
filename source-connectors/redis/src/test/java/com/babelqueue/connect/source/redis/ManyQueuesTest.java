package com.babelqueue.connect.source.redis;

import static com.babelqueue.connect.source.redis.OpenReceiver.bodies;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Protocol.Command;

/** What a task costs that reads a thousand queues, on a real server. */
@SystemTest
class ManyQueuesTest {
  private static final int QUEUES = 1_000;

  @Test
  void aThousandListsNeedFewThreadsAndConnections() throws Exception {
    try (RedisTestBroker broker = RedisTestBroker.start()) {
      checkThousand(broker, broker, Map.of());
    }
  }

  @Test
  void aThousandStreamsNeedFewThreadsAndConnections() throws Exception {
    try (RedisStreamBroker broker = RedisStreamBroker.start()) {
      checkThousand(broker, broker.redis(), broker.settings());
    }
  }

  /** Their queues are empty, and an empty queue has its turn only once in minutes. */
  @Test
  void whatACrashLeftWithExactlyOnceComesFirstAndIdleQueuesAreNotPulledFrom() throws Exception {
    try (RedisTestBroker broker = RedisTestBroker.start()) {
      List<String> queues = IntStream.range(0, QUEUES).mapToObj(i -> "left-" + i).toList();
      broker.send(queues.get(QUEUES - 1) + ":processing:left-0", List.of("in flight"));

      try (OpenReceiver receiver =
          OpenReceiver.of(
              broker,
              String.join(",", queues),
              "name",
              "left",
              "exactly.once.support",
              "required")) {
        assertThat(bodies(receiver.receive(1))).containsExactly("in flight");
        assertThat(broker.calls("lmove")).isLessThan(QUEUES / 2);
      }
    }
  }

  private static void checkThousand(
      TestBroker broker, RedisTestBroker redis, Map<String, String> settings) throws Exception {
    List<String> queues = IntStream.range(0, QUEUES).mapToObj(i -> "many-" + i).toList();
    for (String queue : queues) {
      broker.createQueue(queue);
    }
    List<String> pairs = new ArrayList<>(List.of("name", "many"));
    settings.forEach((key, value) -> pairs.addAll(List.of(key, value)));
    int threads = threads();

    try (OpenReceiver receiver =
        OpenReceiver.of(redis, String.join(",", queues), pairs.toArray(new String[0]))) {
      String last = queues.get(QUEUES - 1);
      broker.send(last, List.of("first"));
      assertThat(bodies(receiver.receive(1))).containsExactly("first");
      // By now it was looked at and pulled from in vain, like all others.
      for (String queue : queues) {
        broker.send(queue, List.of("a", "b", "c"));
      }
      List<Delivery> received = receiver.receive(3 * QUEUES);

      assertThat(threads() - threads).as("threads").isLessThan(25);
      assertThat(redis.run(Command.CLIENT, "LIST").lines())
          .filteredOn(line -> line.contains("name=babelqueue-many-0 "))
          .as("connections")
          .hasSizeLessThan(25);
      for (String queue : queues) {
        assertThat(bodies(received.stream().filter(one -> one.queue().equals(queue)).toList()))
            .containsExactly("a", "b", "c");
      }
      assertThat(receiver.get().accept(received)).isEmpty();
    }
  }

  private static int threads() {
    return ManagementFactory.getThreadMXBean().getThreadCount();
  }
}
