package com.babelqueue.connect.testbroker.sqs;

import com.babelqueue.connect.harness.Administrator;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Stands in for IAM, which no server of the tests has: each user comes through a gateway of its
 * own, which lets through the actions that the user may call. One test thread.
 */
record SqsAdministrator(SqsTestBroker broker, SqsGateway shared) implements Administrator {
  private static final String PREFIX = "sqs:";

  @Override
  public String section() {
    return "Amazon SQS";
  }

  /**
   * What is received once and not deleted within twenty seconds counts as rejected. A new task on a
   * busy machine takes several for its first message.
   */
  @Override
  public String createQueue(String name) {
    String rejected = name + "-rejected";
    broker.createQueue(rejected);
    broker.createQueue(name, 20, rejected, 1);
    return rejected;
  }

  @Override
  public Map<String, String> login(List<String> rights) {
    SqsGateway gateway = broker.gateway();
    gateway.allowOnly(
        rights.stream()
            .map(right -> right.substring(PREFIX.length()))
            .collect(Collectors.toUnmodifiableSet()));
    return new HashMap<>(
        Map.of("sqs.endpoint", gateway.endpoint(), userSetting(), "KEY" + System.nanoTime()));
  }

  @Override
  public boolean revoke(Map<String, String> login) {
    SqsGateway.deleteAccessKey(login.get(userSetting()));
    return true;
  }

  @Override
  public String userSetting() {
    return "sqs.access.key.id";
  }

  @Override
  public Optional<InetSocketAddress> front() {
    return Optional.of(shared.address());
  }

  /** Nobody restarts SQS: this is what a client sees while its servers are replaced. */
  @Override
  public boolean restart(String queue) throws InterruptedException {
    shared.refuseEverything(503, "ServiceUnavailable");
    TimeUnit.SECONDS.sleep(5);
    shared.refuseNoMore();
    return true;
  }

  @Override
  public Optional<AutoCloseable> throttle(String queue) {
    shared.refuseEverything(400, "RequestThrottled");
    return Optional.of(shared::refuseNoMore);
  }
}
