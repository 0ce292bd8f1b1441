package com.babelqueue.connect.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The root POM has the version of each library and plugin, so that an update misses none. */
class VersionsTest {
  /** A number in an element whose name ends in "version", be it a coordinate or a property. */
  private static final Pattern VERSION =
      Pattern.compile("<([\\w.-]*version)>[\\[(]?\\d[^<]*</\\1>");

  @Test
  void noModuleNamesAVersion() throws IOException {
    List<String> named = new ArrayList<>();
    for (Module module : Modules.all().modules()) {
      VERSION
          .matcher(Files.readString(module.directory().resolve("pom.xml")))
          .results()
          .forEach(found -> named.add(module.path() + ": " + found.group()));
    }

    assertThat(Path.of(System.getProperty("babelqueue.root"), "pom.xml"))
        .content()
        .containsPattern(VERSION);
    assertThat(named).as("versions that belong in the root POM").isEmpty();
  }
}
