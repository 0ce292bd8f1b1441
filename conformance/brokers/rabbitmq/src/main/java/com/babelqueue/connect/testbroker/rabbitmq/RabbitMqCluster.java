package com.babelqueue.connect.testbroker.rabbitmq;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.InstalledServers;
import com.babelqueue.connect.harness.TlsListener;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assumptions;

/**
 * Three RabbitMQ nodes with default settings, numbered from 0. At most one may be down at a time.
 * One test thread.
 */
public final class RabbitMqCluster implements AutoCloseable {
  /** How many nodes it has. */
  public static final int NODES = 3;

  private static final Duration LIMIT = Duration.ofMinutes(5);

  private final List<RabbitMqProcess> nodes = new ArrayList<>();

  private RabbitMqCluster() {}

  /** Starts one of the current RabbitMQ; aborts the tests where that is not installed. */
  public static RabbitMqCluster start() {
    Assumptions.assumeTrue(
        InstalledServers.folder("rabbitmq-server").isPresent(), RabbitMqInstallation.missing());
    return start(RabbitMqInstallation.preferred().orElseThrow());
  }

  /** Starts one of the conda-forge package that is installed in a folder. */
  public static RabbitMqCluster start(Path folder) {
    return start(RabbitMqInstallation.ofConda(folder));
  }

  private static RabbitMqCluster start(RabbitMqInstallation installation) {
    RabbitMqCluster cluster = new RabbitMqCluster();
    try {
      cluster.form(installation);
      return cluster;
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  private void form(RabbitMqInstallation installation) {
    for (int i = 0; i < NODES; i++) {
      nodes.add(new RabbitMqProcess(installation, i == 0 ? null : nodes.getFirst()));
    }
    nodes.forEach(node -> node.configure(TlsListener.NONE, nodes));
    nodes.forEach(RabbitMqProcess::launch);
    nodes.forEach(this::awaitMember);
  }

  private void awaitMember(RabbitMqProcess node) {
    node.answering(Optional.empty(), () -> {});
    Await.until(
        node.node() + " sees all nodes",
        LIMIT,
        () -> node.evaluate("length(rabbit_nodes:list_running())").equals("" + NODES));
  }

  /** The value of {@code rabbitmq.addresses} with the nodes in their order. */
  public String addresses() {
    return nodes.stream().map(node -> "127.0.0.1:" + node.port()).collect(Collectors.joining(","));
  }

  /** A client of one node, which leads the queues that it creates. Closing leaves the node up. */
  public RabbitMqTestBroker client(int node) {
    return new RabbitMqTestBroker(nodes.get(node).answering(Optional.empty(), () -> {}));
  }

  /** The node that leads a quorum queue, once all its replicas are up. */
  public int leader(String queue) {
    String expression =
        """
        {ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"%s">>)),
        {Name, _} = amqqueue:get_pid(Q),
        [{_, Leader}] = lists:usort(
          [element(3, {ok, _, _} = ra:members({Name, N})) || N <- rabbit_nodes:list_members()]),
        {ok, [_, _, _], _} = ra:members({Name, Leader}),
        atom_to_list(Leader)\
        """
            .formatted(queue);
    List<String> names = nodes.stream().map(node -> '"' + node.node() + '"').toList();
    return Await.value(
        "all replicas of queue " + queue + " follow one leader",
        LIMIT,
        () ->
            Optional.of(names.indexOf(nodes.getFirst().evaluate(expression))).filter(i -> i >= 0));
  }

  /** Ends a node by SIGKILL. */
  public void kill(int node) {
    nodes.get(node).kill();
  }

  /** Stops a node cleanly. */
  public void stop(int node) {
    nodes.get(node).stop();
  }

  /** Starts a node that was killed or stopped, and waits until it has rejoined. */
  public void restart(int node) {
    nodes.get(node).launch();
    awaitMember(nodes.get(node));
  }

  /** Does what {@code rabbitmq-upgrade drain} does. */
  public void drain(int node) {
    nodes.get(node).evaluate("ok = rabbit_maintenance:drain()");
  }

  /** Does what {@code rabbitmq-upgrade revive} does. */
  public void revive(int node) {
    nodes.get(node).evaluate("ok = rabbit_maintenance:revive()");
  }

  /** The first node goes last, since it has the port mapper. */
  @Override
  public void close() {
    for (int i = nodes.size() - 1; i >= 0; i--) {
      nodes.get(i).close();
    }
  }
}
