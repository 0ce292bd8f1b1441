package com.babelqueue.connect.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Finds built jars. */
final class Jars {
  static final Path ROOT = Path.of(System.getProperty("babelqueue.root"));
  static final Path MODULE = ROOT.resolve("conformance/compatibility");

  private Jars() {}

  static Path only(Path folder, String glob) throws IOException {
    List<Path> jars = new ArrayList<>();
    try (DirectoryStream<Path> found = Files.newDirectoryStream(folder, glob)) {
      found.forEach(jars::add);
    }
    assertThat(jars).as("%s in %s", glob, folder).hasSize(1);
    return jars.get(0);
  }
}
