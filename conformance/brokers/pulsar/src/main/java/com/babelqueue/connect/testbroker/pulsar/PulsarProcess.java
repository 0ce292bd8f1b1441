package com.babelqueue.connect.testbroker.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.harness.ChildProcess;
import com.babelqueue.connect.harness.ClassArchive;
import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.HarnessException;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TlsEndpoint;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.harness.TlsMaterial;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * A broker and its bookie in a JVM of their own, on loopback, with metadata and messages in a
 * private directory.
 */
final class PulsarProcess {
  /** Written by the build of the module {@code server} or {@code server-4}. */
  private static final String CLASS_PATH =
      "/pulsar-" + System.getProperty(PulsarTestBroker.SERVER_PROPERTY, "server") + ".classpath";

  private static final String SETTINGS = "standalone.conf";
  private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

  private final TempDirectory directory;
  private final ClassArchive classes;

  /** Owned by the test's thread. */
  private ChildProcess broker;

  private PulsarProcess(TempDirectory directory) {
    this.directory = directory;
    this.classes =
        new ClassArchive(
            directory,
            ownClasses(),
            List.of(read(CLASS_PATH).strip().split(File.pathSeparator, -1)));
    launch();
  }

  /** Returns the version of the broker that the build has fetched. */
  static String version() {
    return read(CLASS_PATH).replaceFirst("(?s).*pulsar-broker-(\\d[\\d.]*)\\.jar.*", "$1");
  }

  void kill() {
    broker.kill();
  }

  void launch() {
    broker =
        ChildProcess.startApart("Pulsar broker", command(), directory.path().resolve("broker.out"));
  }

  /** Ends the JVM and starts another on the same directory and ports. */
  void restart() {
    broker.stop(STOP_LIMIT);
    launch();
  }

  /**
   * Starts one.
   *
   * @param secured whether it lets in only who has a token, and listens with TLS too
   */
  static PulsarServer start(boolean secured) {
    TempDirectory directory = TempDirectory.create("pulsar");
    try {
      return start(directory, secured);
    } catch (RuntimeException e) {
      directory.close();
      throw e;
    }
  }

  private static PulsarServer start(TempDirectory directory, boolean secured) {
    int port = FreePorts.next();
    int webPort = FreePorts.next();
    StringBuilder settings = new StringBuilder(read(SETTINGS));
    settings.append("brokerServicePort=").append(port).append('\n');
    settings.append("webServicePort=").append(webPort).append('\n');
    settings.append(System.getProperty(PulsarTestBroker.SETTING_PROPERTY, "")).append('\n');
    TestTokens tokens = secured ? TestTokens.create() : null;
    Optional<TlsEndpoint> tls = Optional.empty();
    if (secured) {
      settings.append(tokens.settings());
      tls = Optional.of(listenWithTls(directory, settings));
    }
    directory.write(SETTINGS, settings.toString());
    PulsarProcess process = new PulsarProcess(directory);
    try {
      return PulsarServer.answering(
          URI.create("pulsar://127.0.0.1:" + port),
          new PulsarAdmin(
              URI.create("http://127.0.0.1:" + webPort),
              secured ? tokens.of(TestTokens.ADMIN) : null),
          "JVM of its own",
          tokens,
          tls,
          process,
          process::stop);
    } catch (HarnessException e) {
      process.broker.stop(STOP_LIMIT);
      throw new HarnessException(e.getMessage() + "\n" + process.broker.outputTail(), e);
    }
  }

  private ProcessBuilder command() {
    List<String> line = classes.java();
    Collections.addAll(
        line,
        "-Xmx384m",
        "-XX:MaxDirectMemorySize=256m",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-XX:+UnlockDiagnosticVMOptions",
        "-XX:-BytecodeVerificationRemote",
        "--add-opens=java.base/jdk.internal.platform=ALL-UNNAMED",
        "--add-opens=java.management/sun.management=ALL-UNNAMED",
        "-XX:MetaspaceSize=256m",
        StandaloneMain.class.getName(),
        "--config",
        SETTINGS,
        // With --metadata-dir, Pulsar puts the absolute path into a URI, which a space breaks.
        "--metadata-url",
        "rocksdb:metadata",
        "--bookkeeper-dir",
        "bookkeeper",
        "--no-functions-worker",
        "--no-stream-storage");
    return new ProcessBuilder(line).directory(directory.path().toFile());
  }

  private static String ownClasses() {
    try {
      Path own =
          Path.of(PulsarProcess.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      return own.toString();
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String read(String resource) {
    try (InputStream in = PulsarProcess.class.getResourceAsStream(resource)) {
      if (in == null) {
        throw new HarnessException(resource + " is missing: was its module built by Maven?");
      }
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static TlsEndpoint listenWithTls(TempDirectory directory, StringBuilder settings) {
    int port = FreePorts.next();
    TlsMaterial material = TlsMaterial.create(directory, TlsListener.FOR_KNOWN_CLIENTS);
    // Relative, since Pulsar reads its settings as Latin-1.
    Path certificate = directory.path().relativize(material.certificatePem());
    Path key = directory.path().relativize(material.privateKeyPem());
    settings.append("brokerServicePortTls=").append(port).append('\n');
    settings.append("tlsCertificateFilePath=").append(certificate).append('\n');
    settings.append("tlsKeyFilePath=").append(key).append('\n');
    settings.append("tlsTrustCertsFilePath=").append(certificate).append('\n');
    settings.append("tlsRequireTrustedClientCertOnConnect=true\n");
    return material.endpoint(port);
  }

  private void stop() {
    try {
      broker.stop(STOP_LIMIT);
      classes.keep();
    } finally {
      directory.close();
    }
  }
}
