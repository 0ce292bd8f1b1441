package com.babelqueue.connect.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A folder for {@code plugin.path}: each plugin jar lies alone in a folder of its own below it, so
 * the worker gives each a class loader of its own, as in a real installation.
 */
final class PluginFolder implements AutoCloseable {
  private final TempDirectory directory;

  private PluginFolder(TempDirectory directory) {
    this.directory = directory;
  }

  static PluginFolder of(List<Path> jars) {
    TempDirectory directory = TempDirectory.create("plugins");
    try {
      for (int i = 0; i < jars.size(); i++) {
        Path jar = jars.get(i);
        Path plugin = directory.path().resolve("plugin-" + i);
        if (Files.isDirectory(jar)) {
          Files.createSymbolicLink(plugin, jar.toAbsolutePath());
        } else {
          place(jar, Files.createDirectory(plugin).resolve(jar.getFileName()));
        }
      }
      return new PluginFolder(directory);
    } catch (IOException e) {
      directory.close();
      throw new UncheckedIOException("a plugin jar could not be copied", e);
    }
  }

  /** Replaces the jar of the plugin that {@link #of} got at this index. */
  void replace(int index, Path jar) throws IOException {
    Path plugin = directory.path().resolve("plugin-" + index);
    try (DirectoryStream<Path> installed = Files.newDirectoryStream(plugin)) {
      for (Path old : installed) {
        Files.delete(old);
      }
    }
    place(jar, plugin.resolve(jar.getFileName()));
  }

  /** Tests start a hundred workers, and a jar has up to 60 MB. */
  private static void place(Path jar, Path at) throws IOException {
    try {
      Files.createLink(at, jar);
    } catch (IOException | UnsupportedOperationException e) {
      // It is on another file system, or one without links.
      Files.copy(jar, at);
    }
  }

  /** Returns the value for the worker's {@code plugin.path}. */
  Path path() {
    return directory.path();
  }

  @Override
  public void close() {
    directory.close();
  }
}
