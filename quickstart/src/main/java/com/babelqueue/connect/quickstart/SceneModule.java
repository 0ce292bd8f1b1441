package com.babelqueue.connect.quickstart;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * What the build left for one broker: the scene's module, and the connectors' plugin jars. All are
 * found by the broker's name, so a new broker needs no line here.
 *
 * @param root the repository
 * @param broker for example {@code sqs}
 */
record SceneModule(Path root, String broker) {
  /** The folder with a folder for each broker. */
  static final String BROKERS = "conformance/brokers";

  /**
   * Returns the folder of a broker's module, which holds the broker, its plain client and the
   * scene.
   */
  static String folder(String broker) {
    return BROKERS + "/" + broker;
  }

  /** Returns the source connector's file in config-examples. */
  Path example() {
    return example("source");
  }

  /** Returns the sink connector's file in config-examples. */
  Path sinkExample() {
    return example("sink");
  }

  private Path example(String direction) {
    return root.resolve("config-examples").resolve(broker + "-" + direction + ".json");
  }

  /**
   * Returns a connector's plugin jar.
   *
   * @param module the connector's folder in the repository
   */
  static Path plugin(Path root, String module) {
    Path target = root.resolve(module).resolve("target");
    try (Stream<Path> files =
        Files.isDirectory(target) ? Files.list(target) : Stream.<Path>empty()) {
      return files
          .filter(file -> file.getFileName().toString().endsWith("-plugin.jar"))
          .findFirst()
          .orElseThrow(() -> new QuickstartException(module + " has no plugin jar yet"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the class path of the scene's JVM: the scene, its broker and that broker's client. */
  String classPath() {
    return classPath(root.resolve(folder(broker)));
  }

  /** Returns a module's own classes and all that they need. */
  static String classPath(Path module) {
    Path target = module.resolve("target");
    try {
      return target.resolve("classes")
          + File.pathSeparator
          + Files.readString(target.resolve("runtime.classpath")).trim();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
