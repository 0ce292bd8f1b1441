package com.babelqueue.connect.harness;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the current broker versions that {@code .ci/install-servers} installed. Stateless. */
public final class InstalledServers {
  private static final String VARIABLE = "BABELQUEUE_SERVERS";

  private InstalledServers() {}

  /**
   * The installation folder of a server, whose programs are in {@code bin} below it.
   *
   * @param name {@code rabbitmq-server}, {@code redis-server} or {@code valkey-server}
   * @return empty where it is not installed
   */
  public static Optional<Path> folder(String name) {
    String chosen = System.getenv().getOrDefault(VARIABLE, "");
    Path servers =
        chosen.isEmpty()
            ? Path.of(System.getProperty("user.home"), ".cache", "babelqueue", "servers")
            : Path.of(chosen);
    return Optional.of(servers.resolve(name))
        .filter(folder -> Files.isRegularFile(folder.resolve("installed")));
  }
}
