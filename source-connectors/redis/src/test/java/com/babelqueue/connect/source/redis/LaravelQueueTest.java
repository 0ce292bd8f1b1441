package com.babelqueue.connect.source.redis;

import static com.babelqueue.connect.source.redis.OpenReceiver.bodies;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.LeastRights;
import com.babelqueue.connect.harness.Administrator;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Protocol.Command;

/**
 * A queue of Laravel's on a real server (RED-9). What a worker of Laravel's does is done by hand.
 */
class LaravelQueueTest {
  private static final String LATER = "99999999999";

  private static RedisTestBroker broker;

  @BeforeAll
  static void start() {
    broker = RedisTestBroker.start();
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void delayedJobsAndThoseOfWorkersThatDiedComeWhenTheyAreDue() throws Exception {
    broker.run(Command.RPUSH, "orders", "ready");
    broker.run(Command.ZADD, "orders:delayed", "1", "due", LATER, "not due");
    broker.run(Command.ZADD, "orders:reserved", "1", "left", LATER, "in hand");

    try (OpenReceiver receiver = open("orders")) {
      assertThat(bodies(receiver.receive(3))).containsExactly("ready", "due", "left");
      assertThat(receiver.get().receive(1, Long.MAX_VALUE, OpenReceiver.SHORT)).isEmpty();
      assertThat(broker.run(Command.ZCARD, "orders:delayed")).isEqualTo("1");
      assertThat(broker.run(Command.ZCARD, "orders:reserved")).isEqualTo("1");
    }
  }

  /** Nobody else would ever take them, where no worker reads the queue. */
  @Test
  void whatWakesWorkersUpGoesWithTheJobs() throws Exception {
    for (int i = 0; i < 10; i++) {
      broker.run(Command.RPUSH, "woken", "job " + i);
      broker.run(Command.RPUSH, "woken:notify", "1");
    }

    try (OpenReceiver receiver = open("woken")) {
      receiver.receive(10);
      receiver.get().receive(1, Long.MAX_VALUE, OpenReceiver.SHORT);

      assertThat(broker.list("woken:notify")).isEmpty();
    }
  }

  private static OpenReceiver open(String queue) throws Exception {
    Administrator administrator = broker.administrator();
    List<String> rights = new ArrayList<>(LeastRights.of(administrator.section(), "source"));
    rights.addAll(LeastRights.of(administrator.section(), "redis.laravel=true"));
    List<String> pairs = new ArrayList<>(List.of("redis.laravel", "true"));
    for (Map.Entry<String, String> login :
        administrator
            .login(rights.stream().map(right -> right.replace("orders", queue)).toList())
            .entrySet()) {
      pairs.add(login.getKey());
      pairs.add(login.getValue());
    }
    return OpenReceiver.of(broker, queue, pairs.toArray(new String[0]));
  }

  /** In the SDKs' other layout, a worker of theirs recovers its own reservations (RED-11). */
  @Test
  void leavesTheReservationsOfAnSdksWorkerAlone() throws Exception {
    broker.run(Command.RPUSH, "shared", "same");
    broker.run(Command.RPUSH, "shared:processing", "same");
    broker.run(Command.ZADD, "shared:processing:deadlines", LATER, "0".repeat(32) + ":same");
    try (OpenReceiver receiver = OpenReceiver.of(broker, "shared")) {
      assertThat(receiver.get().accept(receiver.receive(1))).isEmpty();
    }
    assertThat(broker.list("shared")).isEmpty();
    assertThat(broker.run(Command.LINDEX, "shared:processing", "0")).isEqualTo("same");
    assertThat(broker.run(Command.ZCARD, "shared:processing:deadlines")).isEqualTo("1");
  }
}
