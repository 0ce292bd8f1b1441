package com.babelqueue.connect.interop;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.harness.InstalledServers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;

/** What {@code conformance/interop/install} has installed. Stateless; any thread. */
final class Installation {
  private Installation() {}

  /**
   * Aborts the test, with a printed reason, unless something is installed.
   *
   * @param what a folder of this module, or artemis for the Python SDK's Artemis client
   */
  static void require(String what) {
    if (!has(what)) {
      String reason = reason(Path.of(file("target/" + what + ".missing")));
      System.out.println("[interop] skipped, no " + what + ": " + reason);
      Assumptions.abort("no " + what + ": " + reason);
    }
  }

  /** Whether {@link #require} would let the test go on. */
  static boolean has(String what) {
    return !InstalledServers.areIgnored()
        && Files.exists(Path.of(file("target/" + what + ".ready")));
  }

  /** The path of a file in this module. */
  static String file(String name) {
    return Path.of(System.getProperty("babelqueue.root", ""), "conformance", "interop", name)
        .toString();
  }

  private static String reason(Path file) {
    try {
      return !InstalledServers.areIgnored() && Files.exists(file)
          ? Files.readString(file, UTF_8).lines().findFirst().orElse("unknown")
          : "run conformance/interop/install";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
