package com.babelqueue.connect.commandline;

import com.babelqueue.connect.contract.LeastRights;
import com.babelqueue.connect.harness.Administrator;
import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.InstalledServers;
import com.babelqueue.connect.harness.TestBroker;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * A running broker for the {@link FieldScenario}, with the queues {@value #NAMED}, {@value
 * #MATCHED}, {@value #SHIPPING} and a {@link #deadLetterQueue}. One test thread.
 */
interface FieldBroker extends AutoCloseable {
  String NAMED = "orders";
  String MATCHED = "orders-eu";
  String SHIPPING = "shipping";

  /** The scenario's connectors, each with its own user. */
  enum Role {
    NAMED_SOURCE("source", NAMED),
    WILDCARD_SOURCE("source", "orders-*"),
    SINK("sink", SHIPPING);

    final String direction;
    final String queue;

    Role(String direction, String queue) {
      this.direction = direction;
      this.queue = queue;
    }

    /** The manual's row "source" or "sink" and more rows, with this role's queue in them. */
    List<String> rights(String section, String... rows) {
      return Stream.concat(Stream.of(direction), Stream.of(rows))
          .flatMap(row -> LeastRights.of(section, row).stream())
          .map(right -> right.replaceAll("orders(?!-)", queue))
          .toList();
    }
  }

  /** An administrator's client of the node that is active now. */
  TestBroker client();

  /** The queue that the wildcard matches, and must leave alone. */
  default String deadLetterQueue() {
    return "orders-dead";
  }

  /** Creates a role's user, and returns what {@code init} gets as {@code --set}. */
  Map<String, String> settings(Role role) throws Exception;

  /**
   * The settings that list hosts, once for each round of the scenario. One host is down, at the
   * latest after the {@link #failover}: the first in one round, and the last in another.
   */
  List<Map<String, String>> hostLists();

  /** What kills the active node and waits for its successor; empty for a single node. */
  default Optional<Administrator.Step> failover() {
    return Optional.empty();
  }

  /** A message with this number. */
  default String body(int number) {
    return "{\"orderId\":" + number + "}";
  }

  /** What {@code check} knows of a queue with so many messages: its name, state and backlog. */
  default String fact(String queue, int waiting) {
    return queue + " exists " + waiting;
  }

  @Override
  void close();

  /** Two lists of these servers: one begins with a closed port, and the other ends with it. */
  static List<String> withOneDown(String servers) {
    String down = "127.0.0.1:" + FreePorts.next();
    return List.of(down + "," + servers, servers + "," + down);
  }

  /** The folder of a server's oldest supported version; aborts the test where it is missing. */
  static Path oldest(String server) {
    return InstalledServers.folder("oldest-" + server)
        .orElseGet(() -> Assumptions.abort("no old " + server + "; run .ci/install field"));
  }
}
