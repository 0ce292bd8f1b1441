package com.babelqueue.connect.harness;

import java.util.List;
import java.util.Optional;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.ContainerFetchException;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.images.RemoteDockerImage;
import org.testcontainers.utility.DockerImageName;

/**
 * A broker in Docker, for {@link BrokerChoice.Kind#DOCKER}. Testcontainers, which starts it, is an
 * optional dependency of this module. One test thread.
 */
public final class BrokerContainer implements AutoCloseable {
  private final GenericContainer<?> container;
  private final int port;

  private BrokerContainer(GenericContainer<?> container, int port) {
    this.container = container;
    this.port = port;
  }

  /**
   * Starts a container and returns when the broker listens.
   *
   * @param image its name with a tag that never moves
   * @param port the broker's port inside the container
   * @param command what to run; the image's own when there is nothing
   * @return empty where Docker does not answer, or the image is neither there nor to be had
   */
  public static Optional<BrokerContainer> start(String image, int port, String... command) {
    return start(image, List.of(port), command);
  }

  /** The same for a broker with several listeners, of which the first is the one for clients. */
  public static Optional<BrokerContainer> start(
      String image, List<Integer> ports, String... command) {
    if (!canRun(image)) {
      return Optional.empty();
    }
    GenericContainer<?> container =
        new GenericContainer<>(DockerImageName.parse(image))
            .withExposedPorts(ports.toArray(Integer[]::new));
    if (command.length > 0) {
      container.withCommand(command);
    }
    container.start();
    return Optional.of(new BrokerContainer(container, ports.getFirst()));
  }

  /** Whether Docker answers, and the tests may use it. */
  public static boolean isDockerAvailable() {
    return !InstalledServers.areIgnored() && DockerClientFactory.instance().isDockerAvailable();
  }

  /** Whether Docker answers, and an image is there or was to be had. */
  public static boolean canRun(String image) {
    if (!isDockerAvailable()) {
      return false;
    }
    try {
      // Pulls it unless it is there.
      return !new RemoteDockerImage(DockerImageName.parse(image)).get().isEmpty();
    } catch (ContainerFetchException e) {
      System.out.println("[broker] no image " + image + ": " + e.getMessage());
      return false;
    }
  }

  /** Host name or address of the listener, from this machine. */
  public String host() {
    return container.getHost();
  }

  /** Port of the listener, from this machine. */
  public int port() {
    return port(port);
  }

  /** The same for one of several listeners, by its port inside the container. */
  public int port(int inside) {
    return container.getMappedPort(inside);
  }

  @Override
  public void close() {
    container.close();
  }
}
