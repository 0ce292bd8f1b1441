package com.babelqueue.connect.quickstart;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Builds modules with a Maven of its own, of which the screen shows no more than how far it is. */
final class MavenBuild {
  private static final String WHO = "build";
  private static final String DOWNLOADED = "Downloaded from ";
  private static final String SETTINGS = "--settings=";
  private static final String ERROR = "[ERROR] ";
  private static final int ERRORS_SHOWN = 12;

  /** For example {@code Building BabelQueue Connect: SQS source 1.0.0 [7/14]}. */
  private static final Pattern MODULE =
      Pattern.compile("Building (?:BabelQueue Connect: )?(.+) \\S+ +\\[(\\d+)/(\\d+)]");

  private final Path root;
  private final List<String> maven;
  private final Path log;
  private final Screen screen;
  private final List<String> errors = new ArrayList<>();
  private String module = "reads the modules";
  private int downloads;

  /**
   * Prepares it.
   *
   * @param maven Maven's home, and options
   * @param log takes all that Maven says
   */
  MavenBuild(Path root, List<String> maven, Path log, Screen screen) {
    this.root = root;
    this.maven = maven;
    this.log = log;
    this.screen = screen;
  }

  /**
   * Builds the modules, given by their folders, side by side.
   *
   * @throws QuickstartException with Maven's first errors when one cannot be built
   */
  void run(Collection<String> modules) throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(command(modules)).directory(root.toFile()).redirectErrorStream(true);
    // A short build ends before the better compiler has paid off.
    builder
        .environment()
        .merge(
            "MAVEN_OPTS",
            "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
            (own, ours) -> ours + " " + own);
    screen.step(WHO, module);
    Process process = Launcher.attached(builder);
    process.getOutputStream().close();
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8);
        PrintWriter file = new PrintWriter(Files.newBufferedWriter(log))) {
      lines
          .lines()
          .forEach(line -> {
            file.println(line);
            read(line);
          });
    }
    if (process.waitFor() != 0) {
      throw new QuickstartException(
          "The build failed; all that Maven said is in %s\n%s"
              .formatted(log, String.join("\n", errors)));
    }
    screen.replace(WHO, "done, %d files downloaded".formatted(downloads));
  }

  private List<String> command(Collection<String> modules) {
    boolean windows = System.getProperty("os.name").startsWith("Windows");
    List<String> command = new ArrayList<>();
    command.add(Path.of(maven.getFirst(), "bin", windows ? "mvn.cmd" : "mvn").toString());
    // Maven has a name for a settings file that is not there, but takes none.
    maven.stream()
        .skip(1)
        .filter(option -> !option.startsWith(SETTINGS) || Files.exists(settings(option)))
        .forEach(command::add);
    command.addAll(List.of("--batch-mode", "-T", "1C", "-Pmodules,quickstart,!tests"));
    command.addAll(List.of("--projects", String.join(",", modules), "package"));
    return command;
  }

  private static Path settings(String option) {
    return Path.of(option.substring(SETTINGS.length()));
  }

  private void read(String line) {
    Matcher building = MODULE.matcher(line);
    if (building.find()) {
      module =
          "module %s of %s: %s"
              .formatted(building.group(2), building.group(3), building.group(1).strip());
      screen.replace(WHO, module);
    } else if (line.contains(DOWNLOADED)) {
      downloads++;
      if (screen.replaces()) {
        screen.replace(WHO, "%s, %d files downloaded".formatted(module, downloads));
      }
    } else if (line.startsWith(ERROR) && errors.size() < ERRORS_SHOWN) {
      errors.add(line.substring(ERROR.length()));
    }
  }
}
