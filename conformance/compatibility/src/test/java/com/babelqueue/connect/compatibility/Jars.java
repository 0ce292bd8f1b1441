package com.babelqueue.connect.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Finds the jars of today's build and those of the last release. */
final class Jars {
  static final Path ROOT = Path.of(System.getProperty("babelqueue.root"));
  static final Path MODULE = ROOT.resolve("conformance/compatibility");

  private static final String PROPERTY = "babelqueue.released";
  private static final String LIBRARY = "*[0-9].jar";
  private static final String PLUGIN = "*-plugin.jar";

  private Jars() {}

  /** A module's own classes, as this build made them. */
  static Path library(String module) throws IOException {
    return only(ROOT.resolve(module).resolve("target"), LIBRARY);
  }

  /** Skips the test where the release is not built. */
  static Path releasedLibrary(String module) throws IOException {
    return only(released().resolve(module), LIBRARY);
  }

  /** Skips the test where the release is not built. */
  static Path releasedPlugin(String module) throws IOException {
    return only(released().resolve(module), PLUGIN);
  }

  /** A folder that was named, as CI does, must be there. */
  private static Path released() throws IOException {
    String named = System.getProperty(PROPERTY);
    if (named != null) {
      return Path.of(named);
    }
    String commit = Files.readString(MODULE.resolve("released-commit")).strip();
    Path cached = Path.of(System.getProperty("user.home"), ".cache/babelqueue/released", commit);
    if (!Files.isDirectory(cached)) {
      String why = "the released jars are not built; run conformance/compatibility/build-released";
      System.out.println("[compatibility] skipped: " + why);
      abort(why);
    }
    return cached;
  }

  private static Path only(Path folder, String glob) throws IOException {
    List<Path> jars = new ArrayList<>();
    try (DirectoryStream<Path> found = Files.newDirectoryStream(folder, glob)) {
      found.forEach(jars::add);
    }
    assertThat(jars).as("%s in %s", glob, folder).hasSize(1);
    return jars.get(0);
  }
}
