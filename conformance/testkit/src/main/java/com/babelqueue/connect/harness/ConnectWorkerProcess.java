package com.babelqueue.connect.harness;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A distributed Connect worker in a JVM of its own, which a test can {@link #kill} as a crash would
 * and {@link #restart} in the same Connect group and on the same REST port. It runs on this JVM's
 * class path and ends when this JVM ends. One test thread.
 */
public final class ConnectWorkerProcess implements RunningWorker {
  private static final Duration START_LIMIT = Duration.ofMinutes(10);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(30);

  /** As {@code test.jvm} in the root POM, which says why. */
  public static final List<String> FRUGAL =
      List.of(
          "-XX:+UseSerialGC",
          "-XX:TieredStopAtLevel=1",
          "-XX:CompileThresholdScaling=0.4",
          "-XX:C1MaxInlineSize=10",
          "-XX:MetaspaceSize=256m");

  /** For a quicker start. BrokerStatusIT has the bytecode of the plugin jars verified. */
  public static final List<String> UNVERIFIED =
      List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote");

  /** Connect and what it is made of. */
  private static final Pattern WORKER_JARS =
      Pattern.compile(
          "apache.kafka.|eclipse.jetty.|glassfish.(jersey|hk2)|classgraph"
              + "|fasterxml.jackson.(core|jakarta)"
              + "|jakarta.(ws|servlet|inject|validation)|slf4j-api|reload4j"
              + "|log4j-(api|core)|swagger-annotations");

  private final TempDirectory directory;
  private final PluginFolder plugins;
  private final ClassArchive classes;
  private final List<String> arguments;
  private final ConnectRest rest;
  private final Map<String, String> environment;
  // Owned by the test thread; null while no process runs.
  private ChildProcess process;

  /** Whether its last start succeeded; owned by the test thread. */
  private boolean answered;

  private ConnectWorkerProcess(
      WorkerSettings settings,
      String maxHeap,
      List<String> options,
      Map<String, String> environment) {
    this.environment = environment;
    directory = TempDirectory.create("worker");
    plugins = PluginFolder.of(settings.plugins());
    int port = FreePorts.next();
    rest = ConnectRest.at(port);
    Properties properties = new Properties();
    properties.putAll(settings.workerProperties(port, plugins.path()));
    // Sorted, so that modules which name them in another order share an archive.
    String classPath = System.getProperty("java.class.path");
    classes =
        new ClassArchive(
            directory,
            classPath,
            Stream.of(classPath.split(File.pathSeparator, -1))
                .filter(WORKER_JARS.asPredicate())
                .sorted()
                .toList());
    arguments = arguments(maxHeap, options, properties);
  }

  /**
   * Starts a worker and returns when it takes requests.
   *
   * @param maxHeap the JVM's heap limit as {@code -Xmx} takes it, for example {@code 256m}
   * @throws HarnessException when it does not within ten minutes; with the end of its output
   */
  public static ConnectWorkerProcess start(WorkerSettings settings, String maxHeap) {
    return startIn(System.getenv(), settings, maxHeap);
  }

  /** The same with these environment variables only, and with more JVM options. */
  public static ConnectWorkerProcess startIn(
      Map<String, String> environment, WorkerSettings settings, String maxHeap, String... added) {
    List<String> options = new ArrayList<>(FRUGAL);
    options.addAll(List.of(added));
    options.addAll(UNVERIFIED);

    return started(new ConnectWorkerProcess(settings, maxHeap, options, environment));
  }

  /**
   * Starts a worker with JVM options of the caller's.
   *
   * @param options in place of the harness's own, which make a start quick and the code slow
   */
  public static ConnectWorkerProcess start(
      WorkerSettings settings, String maxHeap, List<String> options) {
    return started(new ConnectWorkerProcess(settings, maxHeap, options, System.getenv()));
  }

  private static ConnectWorkerProcess started(ConnectWorkerProcess worker) {
    try {
      worker.restart();
      return worker;
    } catch (RuntimeException e) {
      worker.close();
      throw e;
    }
  }

  private List<String> arguments(String maxHeap, List<String> options, Properties properties) {
    Path file = directory.path().resolve("worker.properties");
    try (Writer out = Files.newBufferedWriter(file)) {
      properties.store(out, null);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<String> line = new ArrayList<>();
    line.add("-Xmx" + maxHeap);
    // What the log configuration silences of a test's own clients counts where it is a connector's.
    line.add("-Dclients=INHERITED");
    // Its JMX agent would name the machine's host name, which need not resolve.
    line.add("-Djava.rmi.server.hostname=127.0.0.1");
    line.addAll(options);
    line.addAll(List.of(ConnectWorkerMain.class.getName(), file.toString()));
    return line;
  }

  /** Returns the client of the worker's REST port; the same before and after a restart. */
  @Override
  public ConnectRest rest() {
    return rest;
  }

  /** Returns the id of the running process. */
  public long pid() {
    return running().pid();
  }

  /** Returns the last lines that the worker and its predecessors printed. */
  public String output() {
    return running().outputTail();
  }

  /** Returns all lines that the worker and its predecessors printed. */
  public List<String> log() {
    return ChildProcess.lines(directory.path().resolve("output"));
  }

  /** Returns all lines at WARN and above that the worker and its predecessors printed. */
  public List<String> warnings() {
    return LogWarnings.of(log());
  }

  /** Ends the worker by SIGKILL: nothing is handed back, committed or closed. */
  public void kill() {
    running().kill();
    process = null;
  }

  /** Suspends the worker by SIGSTOP, as a long garbage collection or a paused machine would. */
  public void freeze() {
    running().freeze();
  }

  /** Resumes a frozen worker by SIGCONT; nothing when it runs. */
  public void thaw() {
    running().thaw();
  }

  /** Starts the worker again, after stopping it in good order where it runs. */
  public void restart() {
    stop();
    List<String> command = classes.java();
    command.addAll(arguments);
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.path().toFile());
    builder.environment().clear();
    builder.environment().putAll(environment);
    ChildProcess starting =
        ChildProcess.start("Connect worker", builder, directory.path().resolve("output"));
    process = starting;
    answered = false;
    try {
      Await.until(
          "Connect worker process " + rest.address() + " answers or ends",
          START_LIMIT,
          () -> !starting.isAlive() || answers());
    } catch (HarnessException e) {
      throw new HarnessException(e.getMessage() + "\n" + starting.outputTail(), e);
    }
    if (!starting.isAlive()) {
      throw new HarnessException("the Connect worker ended:\n" + starting.outputTail());
    }
    answered = true;
  }

  /** Stops the worker in good order, and replaces its first plugin jars for its next start. */
  public void install(List<Path> jars) throws IOException {
    stop();
    for (int i = 0; i < jars.size(); i++) {
      plugins.replace(i, jars.get(i));
    }
  }

  private boolean answers() {
    rest.awaitReady(Duration.ZERO);
    return true;
  }

  private ChildProcess running() {
    if (process == null) {
      throw new HarnessException("the Connect worker process is not running");
    }
    return process;
  }

  /** Whether a process runs or is frozen. */
  public boolean isStarted() {
    return process != null;
  }

  /** Stops the worker in good order; nothing when it is stopped. */
  public void stop() {
    if (process != null) {
      process.thaw();
      process.closeInput();
      process.awaitEnd(STOP_LIMIT);
      process = null;
    }
  }

  /** Stops the worker in good order and removes its files. */
  @Override
  public void close() {
    try {
      stop();
      // A worker that failed to start has loaded too few classes for an archive.
      if (answered) {
        classes.keep();
      }
    } finally {
      plugins.close();
      directory.close();
    }
  }
}
