package com.babelqueue.connect.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/** Finds built jars, and reads their classes. */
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
    return jars.getFirst();
  }

  static boolean isOurs(String entry) {
    return entry.startsWith("com/babelqueue/");
  }

  /** Parses the class files whose entry names match. */
  static List<ClassModel> classes(Path jar, Predicate<String> entries) throws IOException {
    List<ClassModel> classes = new ArrayList<>();
    try (JarFile file = new JarFile(jar.toFile())) {
      for (JarEntry entry : Collections.list(file.entries())) {
        if (entry.getName().endsWith(".class") && entries.test(entry.getName())) {
          try (InputStream in = file.getInputStream(entry)) {
            classes.add(ClassFile.of().parse(in.readAllBytes()));
          }
        }
      }
    }
    return classes;
  }
}
