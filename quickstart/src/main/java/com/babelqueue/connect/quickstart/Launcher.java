package com.babelqueue.connect.quickstart;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * What {@code mvn -Pquickstart verify} starts: has Maven build the modules that the chosen
 * demonstration needs, and then runs it in a JVM with their class path. Compiled by itself before
 * anything else is, so neither this class nor what it uses may need a library.
 */
public final class Launcher {
  private static final String DEMONSTRATION = "quickstart";

  private final QuickstartSettings settings;
  private final Screen screen;

  private Launcher(QuickstartSettings settings, Screen screen) {
    this.settings = settings;
    this.screen = screen;
  }

  /**
   * Runs it. The exit code is 0 when every message arrived as the contract says.
   *
   * @param args Maven's home, and options for Maven; see {@link QuickstartSettings} for the system
   *     properties
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    PrintStream terminal = new PrintStream(System.out, true, StandardCharsets.UTF_8);
    Screen screen = new Screen(terminal, Screen.isColoured(), System::nanoTime);
    endWithMaven();
    boolean passed = false;
    try {
      QuickstartSettings settings = QuickstartSettings.from(System.getProperties());
      Files.deleteIfExists(settings.passed());
      passed = new Launcher(settings, screen).run(List.of(args));
    } catch (QuickstartException e) {
      screen.title("quickstart failed");
      screen.error(e.getMessage());
      screen.line("");
    }
    System.exit(passed ? 0 : 1);
  }

  private boolean run(List<String> maven) throws IOException, InterruptedException {
    List<String> brokers = ChosenBrokers.of(settings);
    List<String> roots = new ArrayList<>();
    for (String broker : brokers) {
      roots.add(SceneModule.folder(broker));
      roots.addAll(settings.scenario().connectors(broker));
    }
    // For the commands that the last lines suggest.
    roots.add("cli");
    roots.add(DEMONSTRATION);
    Collection<String> modules = new ModuleGraph(settings.root()).withDependencies(roots);
    screen.title("Builds what the demonstration on " + String.join(", ", brokers) + " needs");
    Path log = settings.log().resolveSibling("build.log");
    new MavenBuild(settings.root(), maven, log, screen).run(modules);
    return attached(new ProcessBuilder(demonstration()).inheritIO()).waitFor() == 0;
  }

  private List<String> demonstration() {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    // Kafka does not start in Turkish.
    command.add("-Duser.language=en");
    for (String name : System.getProperties().stringPropertyNames()) {
      if (Stream.of("quickstart.", "babelqueue.", "broker", "jdk.console")
          .anyMatch(name::startsWith)) {
        command.add("-D" + name + "=" + System.getProperty(name));
      }
    }
    command.add("-Dlog4j.configuration=quickstart-log4j.properties");
    command.add("-classpath");
    command.add(SceneModule.classPath(settings.root().resolve(DEMONSTRATION)));
    command.add("com.babelqueue.connect.quickstart.Quickstart");
    return command;
  }

  /** Ends this JVM when the mvn that started it is gone. */
  private static void endWithMaven() {
    ProcessHandle.current()
        .parent()
        .ifPresent(mvn -> {
          Thread.ofPlatform()
              .daemon()
              .name("end of mvn")
              .start(() -> {
                mvn.onExit().join();
                System.exit(1);
              });
        });
  }

  /** Starts a process that ends with this one. */
  static Process attached(ProcessBuilder builder) throws IOException {
    Process process = builder.start();
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> {
              process.descendants().forEach(ProcessHandle::destroy);
              process.destroy();
            }));
    return process;
  }
}
