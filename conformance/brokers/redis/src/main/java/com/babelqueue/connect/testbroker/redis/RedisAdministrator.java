package com.babelqueue.connect.testbroker.redis;

import com.babelqueue.connect.harness.Administrator;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.TestBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.params.ShutdownParams;

/** Makes users with {@code ACL SETUSER}: rights are its rules. One test thread. */
record RedisAdministrator(RedisTestBroker broker, TestBroker queues, String section)
    implements Administrator {
  private static final String PASSWORD = "limited";

  @Override
  public String createQueue(String name) throws Exception {
    queues.createQueue(name);
    return name + ".dlq";
  }

  @Override
  public Map<String, String> login(List<String> rights) {
    String user = "user-" + System.nanoTime();
    List<String> rules = new ArrayList<>(List.of("SETUSER", user, "on", ">" + PASSWORD));
    rules.addAll(rights);
    broker.run(Command.ACL, rules.toArray(new String[0]));
    return Map.of(userSetting(), user, "redis.password", PASSWORD);
  }

  @Override
  public boolean revoke(Map<String, String> login) {
    broker.run(Command.ACL, "DELUSER", login.get(userSetting()));
    return true;
  }

  @Override
  public String userSetting() {
    return "redis.username";
  }

  @Override
  public boolean restart(String queue) {
    Optional<Runnable> startAgain = broker.server.startAgain();
    if (startAgain.isPresent()) {
      try (Jedis client = new Jedis(broker.host(), broker.port(), RedisTestBroker.TIMEOUT_MS)) {
        client.shutdown(ShutdownParams.shutdownParams().save());
      }
      startAgain.get().run();
      awaitData();
    }
    return startAgain.isPresent();
  }

  /** The server keeps no append-only file, so a snapshot stands in for that. */
  @Override
  public Optional<Crash> crash() {
    return broker
        .server
        .startAgain()
        .map(startAgain ->
            (losesWrites, meanwhile) -> {
              try (Jedis client = new Jedis(broker.host(), broker.port(), 60_000)) {
                if (losesWrites) {
                  client.save();
                  // What is written meanwhile is lost.
                  Thread.sleep(100);
                  broker.server.kill().run();
                } else {
                  client.shutdown(ShutdownParams.shutdownParams().save());
                }
              }
              try {
                meanwhile.run();
              } finally {
                startAgain.run();
                awaitData();
              }
            });
  }

  private void awaitData() {
    Await.until(
        "Redis has loaded its data", Duration.ofMinutes(1), () -> broker.client().dbSize() >= 0);
  }

  /** As during a failover. */
  @Override
  public Optional<AutoCloseable> throttle(String queue) {
    broker.run(Command.CLIENT, "PAUSE", "60000", "WRITE");
    return Optional.of(() -> broker.run(Command.CLIENT, "UNPAUSE"));
  }
}
