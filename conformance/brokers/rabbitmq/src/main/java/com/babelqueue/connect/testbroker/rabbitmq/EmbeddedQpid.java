package com.babelqueue.connect.testbroker.rabbitmq;

import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.HarnessException;
import com.babelqueue.connect.harness.TempDirectory;
import java.util.Map;
import org.apache.qpid.server.SystemLauncher;

/**
 * Qpid Broker-J inside this JVM, in memory: AMQP 0-9-1 where there is no RabbitMQ. It has no quorum
 * queues and no {@code x-dead-letter-exchange}.
 */
final class EmbeddedQpid {
  private static final String CONFIGURATION =
      """
      {
        "name": "broker",
        "modelVersion": "9.1",
        "authenticationproviders": [{
          "name": "plain",
          "type": "Plain",
          "secureOnlyMechanisms": [],
          "users": [{"name": "guest", "password": "guest", "type": "managed"}]
        }],
        "ports": [{
          "name": "AMQP",
          "port": %d,
          "bindingAddress": "127.0.0.1",
          "authenticationProvider": "plain",
          "virtualhostaliases": [{"name": "defaultAlias", "type": "defaultAlias"}]
        }],
        "virtualhostnodes": [{
          "name": "default",
          "type": "Memory",
          "defaultVirtualHostNode": "true",
          "virtualHostInitialConfiguration": "{\\"type\\": \\"Memory\\"}"
        }]
      }
      """;

  private EmbeddedQpid() {}

  static RabbitMqServer start() {
    int port = FreePorts.next();
    TempDirectory directory = TempDirectory.create("qpid");
    SystemLauncher launcher = new SystemLauncher();
    Runnable stop =
        () -> {
          launcher.shutdown();
          directory.close();
        };
    try {
      launcher.startup(
          Map.of(
              "type",
              "Memory",
              "initialConfigurationLocation",
              directory.write("qpid.json", CONFIGURATION.formatted(port)).toUri().toString(),
              "startupLoggedToSystemOut",
              false,
              "qpid.work_dir",
              directory.path().toString()));
      return RabbitMqServer.plain("127.0.0.1", port, "embedded", stop);
    } catch (Exception e) {
      stop.run();
      throw new HarnessException("the embedded Qpid Broker-J did not start", e);
    }
  }
}
