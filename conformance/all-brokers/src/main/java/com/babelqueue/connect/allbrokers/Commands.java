package com.babelqueue.connect.allbrokers;

import static com.babelqueue.connect.allbrokers.BridgeCluster.LIMIT;

import com.babelqueue.connect.harness.TempDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs programs that must succeed. Stateless. */
public final class Commands {

  private Commands() {}

  /** Returns what the program printed. */
  public static String run(Map<String, String> environment, List<String> command)
      throws IOException, InterruptedException {
    try (TempDirectory folder = TempDirectory.create("command")) {
      Path output = folder.path().resolve("output");
      ProcessBuilder builder =
          new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
      builder.environment().putAll(environment);
      Process process = builder.start();
      try {
        if (!process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS) || process.exitValue() != 0) {
          throw new IOException(command + " failed: " + Files.readString(output));
        }
        return Files.readString(output).strip();
      } finally {
        process.destroyForcibly();
      }
    }
  }
}
