package com.babelqueue.connect.harness;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;

/** Whoever gives connectors their rights at a broker. Called by the test's thread. */
public interface Administrator {
  /** The title of the page, or the heading, under which the docs list this broker's permissions. */
  String section();

  /**
   * Creates an empty queue whose rejected messages are kept.
   *
   * @return the name of the queue where they are, as {@link TestBroker#ready} takes it
   */
  String createQueue(String name) throws Exception;

  /**
   * The settings with which a source that may not look it up learns that the broker keeps what it
   * rejects from a queue of {@link #createQueue}; none by default.
   */
  default Map<String, String> keepsRejected() {
    return Map.of();
  }

  /**
   * Makes a new user who may do these things and nothing else.
   *
   * @param rights as the docs list them
   * @return the settings with which a connector is this user; they win over {@link
   *     TestBroker#connection}
   */
  Map<String, String> login(List<String> rights) throws Exception;

  /**
   * Makes the broker refuse a {@link #login} from now on, and close its connections.
   *
   * @return false, by default, where a test cannot do that
   */
  default boolean revoke(Map<String, String> login) throws Exception {
    return false;
  }

  /** A {@link #login} whose credentials the broker refuses. */
  default Map<String, String> refusedLogin(List<String> rights) throws Exception {
    Map<String, String> login = login(rights);
    Assumptions.assumeTrue(revoke(login), "the test broker cannot refuse a login");
    return login;
  }

  /** The setting that an error names where the user lacks a right. */
  String userSetting();

  /**
   * Restarts the broker in good order, which keeps its messages, and returns when this queue takes
   * messages again.
   *
   * @return false where a test cannot do that
   */
  boolean restart(String queue) throws Exception;

  /**
   * Has the broker hold up the clients of a queue in its own way, perhaps the test's client too.
   *
   * @return what ends that; empty where a test cannot do it
   */
  Optional<AutoCloseable> throttle(String queue) throws Exception;

  /** What makes the broker crash; empty where a test cannot do that. */
  default Optional<Crash> crash() {
    return Optional.empty();
  }

  /** Ends the broker without letting it write anything more, and starts it on what it had. */
  interface Crash {
    /**
     * Returns when the broker works again.
     *
     * @param losesWrites false where the task may not notice the crash in time: Redis and Pulsar
     *     then save their data first
     * @param meanwhile runs while it is down
     */
    void strike(boolean losesWrites, Step meanwhile) throws Exception;
  }

  /** Something that a test does. */
  interface Step {
    void run() throws Exception;
  }

  /** Where a connector must go to meet restarts and throttling; empty for the broker's address. */
  default Optional<InetSocketAddress> front() {
    return Optional.empty();
  }
}
