package com.babelqueue.connect.benchmark.results;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.config.PluginVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Says what a run has measured, and on what. Stateless. */
@NullMarked
final class Machine {
  private Machine() {}

  /** The commit and the processor are empty where the system does not tell. */
  static Map<String, Object> describe() throws IOException {
    return Map.of(
        "release",
        PluginVersion.get(),
        "commit",
        commit(),
        "processor",
        processor(),
        "cores",
        Runtime.getRuntime().availableProcessors(),
        "java",
        Runtime.version().toString(),
        "os",
        System.getProperty("os.name") + " " + System.getProperty("os.arch"));
  }

  private static String commit() {
    String root = System.getProperty("babelqueue.root", ".");
    String changed = output("git", "-C", root, "status", "--porcelain", "--", "*.java", "*pom.xml");
    return output("git", "-C", root, "rev-parse", "--short=8", "HEAD")
        + (changed.isEmpty() ? "" : " with local changes");
  }

  private static String processor() throws IOException {
    Path linux = Path.of("/proc/cpuinfo");
    if (!Files.exists(linux)) {
      return output("sysctl", "-n", "machdep.cpu.brand_string");
    }
    return Files.readAllLines(linux).stream()
        .filter(line -> line.startsWith("model name"))
        .map(line -> line.substring(line.indexOf(':') + 1).strip())
        .findFirst()
        .orElse("");
  }

  private static String output(String... command) {
    try {
      Process process =
          new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
      return new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    } catch (IOException notInstalled) {
      return "";
    }
  }
}
