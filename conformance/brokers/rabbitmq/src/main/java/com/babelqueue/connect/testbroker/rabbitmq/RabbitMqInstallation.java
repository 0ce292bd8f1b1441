package com.babelqueue.connect.testbroker.rabbitmq;

import com.babelqueue.connect.harness.ChildProcess;
import com.babelqueue.connect.harness.InstalledServers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A RabbitMQ that is installed on this machine.
 *
 * @param script starts a server
 * @param erlang the folder with the programs of the Erlang that it was built for
 */
record RabbitMqInstallation(Path script, Path erlang) {
  // Debian puts a wrapper on the PATH that insists on a system user; the script behind it does not.
  private static final Path DEBIAN = Path.of("/usr/lib/rabbitmq/bin/rabbitmq-server");

  /** The current version where it is installed, otherwise the operating system's. */
  static Optional<RabbitMqInstallation> preferred() {
    return InstalledServers.folder("rabbitmq-server")
        .map(RabbitMqInstallation::ofConda)
        .or(RabbitMqInstallation::ofSystem);
  }

  /** The package of conda-forge that is installed in a folder. */
  static RabbitMqInstallation ofConda(Path folder) {
    return new RabbitMqInstallation(
        folder.resolve("lib/rabbitmq/sbin/rabbitmq-server"), folder.resolve("lib/erlang/bin"));
  }

  /** The operating system's package, which is 3.10 on Debian 12. */
  static Optional<RabbitMqInstallation> ofSystem() {
    if (InstalledServers.areIgnored()) {
      return Optional.empty();
    }
    return Stream.concat(Stream.of(DEBIAN), ChildProcess.program("rabbitmq-server").stream())
        .filter(Files::isExecutable)
        .findFirst()
        .flatMap(script ->
            ChildProcess.program("epmd")
                .map(epmd -> new RabbitMqInstallation(script, epmd.getParent())));
  }

  /** The reason for skipping a test that needs one. */
  static String missing() {
    return InstalledServers.missing("rabbitmq-server");
  }

  String program(String name) {
    return erlang.resolve(name).toString();
  }
}
