package com.babelqueue.connect.costs;

import java.io.File;
import java.io.IOException;
import java.lang.instrument.Instrumentation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarFile;

/**
 * A Java agent that adds Error Prone to Maven's own class path. The compiler looks there first, so
 * the linter is loaded once and not for each of some seventy compilations.
 */
public final class SharedLinter {
  private SharedLinter() {}

  /** Takes the name of a file with the linter's class path. */
  public static void premain(String file, Instrumentation jvm) throws IOException {
    for (String entry : Files.readString(Path.of(file)).strip().split(File.pathSeparator, -1)) {
      try (JarFile jar = new JarFile(entry)) {
        jvm.appendToSystemClassLoaderSearch(jar);
      }
    }
  }
}
