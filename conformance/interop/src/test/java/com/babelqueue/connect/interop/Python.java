package com.babelqueue.connect.interop;

import com.babelqueue.connect.allbrokers.Address;
import com.babelqueue.connect.allbrokers.BridgeCluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Runs a script with the brokers' Python clients: boto3, pika, redis-py, pulsar-client and
 * azure-servicebus. Stateless; any thread.
 */
final class Python {
  private Python() {}

  /** Skips the test, with the reason, where the clients are missing. Call it before any set-up. */
  static void require() {
    Installation.require("python");
  }

  /**
   * Runs a script to its end, and fails the test if the script fails.
   *
   * @param script its path in this module, such as {@code python/pika_peer.py}
   * @param broker the script finds its URL in {@code BROKER_URL}, beside its other variables
   * @return the lines of its standard output
   */
  static List<String> run(String script, Address broker, String... arguments) {
    require();
    List<String> command =
        new ArrayList<>(
            List.of(
                Installation.file("target/python/bin/python"), "-B", Installation.file(script)));
    command.addAll(List.of(arguments));
    Map<String, String> variables = new HashMap<>(broker.environment());
    variables.put("BROKER_URL", broker.url());
    variables.put("PYTHONUTF8", "1");
    // Otherwise boto3 asks the instance metadata service for what it lacks.
    variables.put("AWS_EC2_METADATA_DISABLED", "true");
    return PeerProcess.run(command, variables, "", BridgeCluster.LIMIT);
  }
}
