package com.babelqueue.connect.testbroker.artemis;

import static java.nio.file.StandardOpenOption.APPEND;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ChildProcess;
import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.HarnessException;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TestBroker;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * An Artemis primary and its backup on a shared store, as {@code artemis create} of a distribution
 * makes them. Good for one failover. One test thread.
 */
public final class ArtemisPair implements AutoCloseable {
  /** The password of every user. */
  public static final String PASSWORD = "change-me";

  private static final String HOST = "127.0.0.1";
  private static final String ADMIN = "artemis";
  private static final String ADMIN_ROLE = "amq";
  private static final Duration LIMIT = Duration.ofMinutes(5);

  /** The log's code for "backup announced". */
  private static final String ANNOUNCED = "AMQ221031";

  private static final List<String> PERMISSIONS =
      List.of(
          "createNonDurableQueue",
          "deleteNonDurableQueue",
          "createDurableQueue",
          "deleteDurableQueue",
          "createAddress",
          "deleteAddress",
          "consume",
          "browse",
          "send",
          "manage");

  private final TempDirectory directory = TempDirectory.create("artemis-pair");
  private final int primaryPort = FreePorts.next();
  private final int backupPort = FreePorts.next();
  private final List<ChildProcess> nodes = new ArrayList<>();
  private final Path home;
  private final Map<String, List<String>> users;
  private final String addressSettings;

  /** Null until the primary runs. */
  private ArtemisNode active;

  private ArtemisPair(Path home, Map<String, List<String>> users, String addressSettings) {
    this.home = home;
    this.users = users;
    this.addressSettings = addressSettings;
  }

  /**
   * Starts both nodes, and waits until the backup can take over.
   *
   * @param home the unpacked distribution
   * @param users the rights of each, as the manual lists them
   * @param addressSettings more {@code address-setting} elements for {@code broker.xml}
   */
  public static ArtemisPair start(
      Path home, Map<String, List<String>> users, String addressSettings)
      throws IOException, JMSException {
    ArtemisPair pair = new ArtemisPair(home, users, addressSettings);
    try {
      pair.startNodes();
      return pair;
    } catch (IOException | JMSException | RuntimeException e) {
      pair.close();
      throw e;
    }
  }

  private void startNodes() throws IOException, JMSException {
    startNode("primary", primaryPort, backupPort);
    active = connect("primary", primaryPort);
    ChildProcess backup = startNode("backup", backupPort, primaryPort, "--slave");
    Await.until("the backup is announced", LIMIT, () -> backup.outputTail().contains(ANNOUNCED));
  }

  private ChildProcess startNode(String name, int port, int peer, String... more)
      throws IOException {
    Path instance = directory.path().resolve(name);
    String options =
        """
        --silent --require-login --user %1$s --password %2$s --host %3$s --default-port %4$s
        --no-web --no-amqp-acceptor --no-mqtt-acceptor --no-stomp-acceptor --no-hornetq-acceptor
        --no-autotune --nio --shared-store --clustered --staticCluster tcp://%3$s:%5$s
        --cluster-user cluster --cluster-password %2$s\
        """
            .formatted(ADMIN, PASSWORD, HOST, port, peer);
    List<String> create = new ArrayList<>(List.of("create"));
    Collections.addAll(create, options.split("\\s+", -1));
    Collections.addAll(create, more);
    Collections.addAll(
        create, "--data", directory.path().resolve("store").toString(), instance.toString());
    ChildProcess creation = run(home, name, create);
    Await.until("artemis create ends", LIMIT, () -> !creation.isAlive());
    creation.stop(Duration.ZERO);
    if (!Files.exists(instance.resolve("etc/broker.xml"))) {
      throw new HarnessException("artemis create has failed:\n" + creation.outputTail());
    }
    configure(instance.resolve("etc"));
    ChildProcess node = run(instance, name, List.of("run"));
    nodes.add(node);
    return node;
  }

  private ChildProcess run(Path folder, String name, List<String> arguments) {
    ProcessBuilder builder = new ProcessBuilder(folder.resolve("bin/artemis").toString());
    builder.command().addAll(arguments);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder
        .environment()
        .put(
            "JAVA_ARGS",
            "-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 " + ChildProcess.ENGLISH);
    return ChildProcess.start("Artemis " + name, builder, directory.path().resolve(name + ".out"));
  }

  private void configure(Path etc) throws IOException {
    for (String user : users.keySet()) {
      Files.writeString(
          etc.resolve("artemis-users.properties"), "\n" + user + " = " + PASSWORD, APPEND);
      Files.writeString(
          etc.resolve("artemis-roles.properties"), "\n" + user + " = " + user, APPEND);
    }
    Path file = etc.resolve("broker.xml");
    Files.writeString(
        file,
        Files.readString(file)
            .replaceFirst("(?s)(?<=<security-settings>).*(?=</security-settings>)", security())
            .replace("</address-settings>", addressSettings + "</address-settings>")
            // Tests must also run on a disk that is nearly full.
            .replace("<max-disk-usage>90<", "<max-disk-usage>100<"));
  }

  /** Gives the administrator everything, and each user's role only what is listed for a match. */
  private String security() {
    Map<String, Map<String, String>> roles = new TreeMap<>(Map.of("#", administratorOnly()));
    users.forEach((user, rights) ->
        rights.stream()
            .distinct()
            .map(right -> right.split(" ", 2))
            .forEach(right ->
                roles
                    .computeIfAbsent(right[1], address -> administratorOnly())
                    .merge(right[0], "," + user, String::concat)));
    StringBuilder xml = new StringBuilder();
    roles.forEach((address, permissions) -> {
      xml.append("<security-setting match='%s'>".formatted(address));
      permissions.forEach(
          (type, names) -> xml.append("<permission type='%s' roles='%s'/>".formatted(type, names)));
      xml.append("</security-setting>");
    });
    return xml.toString();
  }

  private static Map<String, String> administratorOnly() {
    Map<String, String> roles = new TreeMap<>();
    PERMISSIONS.forEach(permission -> roles.put(permission, ADMIN_ROLE));
    return roles;
  }

  private static ArtemisNode connect(String name, int port) throws JMSException {
    return new ArtemisNode(
        new ArtemisServer(
            HOST, port, ADMIN, PASSWORD, name + " of a pair", Optional.empty(), () -> {}));
  }

  /** The primary as {@code host:port}. */
  public String primary() {
    return HOST + ":" + primaryPort;
  }

  /** The backup as {@code host:port}, where nothing listens before the failover. */
  public String backup() {
    return HOST + ":" + backupPort;
  }

  /** A client of the node that is active now. */
  public TestBroker active() {
    return active;
  }

  /** Ends the primary by SIGKILL, and waits until the backup is active. */
  public void killPrimary() throws JMSException {
    nodes.getFirst().kill();
    active.close();
    active = connect("backup", backupPort);
  }

  @Override
  public void close() {
    try (directory) {
      // The backup first, or it would take over.
      nodes.reversed().forEach(ChildProcess::kill);
      if (active != null) {
        active.close();
      }
    }
  }
}
