package com.babelqueue.connect.cli.offline;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.cli.connector.KafkaDefinitions;
import com.babelqueue.connect.cli.console.CommandFailure;
import com.babelqueue.connect.cli.console.TextFile;
import com.babelqueue.connect.config.NearestName;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLConnection;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.maven.artifact.versioning.DefaultArtifactVersion;
import org.jspecify.annotations.Nullable;

/**
 * Finds classes as a worker does: each jar or folder directly under a {@code --plugin-path} entry
 * is one plugin (CONNECT-14). Kafka's own transforms and converters come from the command line's
 * jar. For one thread.
 */
public final class PluginPath implements AutoCloseable {
  private final String path;
  private final List<PluginLoader> plugins = new ArrayList<>();
  private boolean hasArchives;

  PluginPath(String path) {
    this.path = path;
    for (String entry : path.strip().split("\\s*,\\s*", -1)) {
      if (entry.isEmpty()) {
        continue;
      }
      try {
        Path top = Path.of(entry);
        if (Files.isRegularFile(top)) {
          add(top);
          continue;
        }
        try (Stream<Path> children = Files.list(top)) {
          for (Path child : children.sorted().toList()) {
            add(child);
          }
        }
      } catch (IOException | UncheckedIOException e) {
        String why =
            TextFile.why(
                e instanceof UncheckedIOException wrapped
                    ? Objects.requireNonNull(wrapped.getCause())
                    : (IOException) e);
        throw new CommandFailure("Cannot read " + entry + " of --plugin-path: " + why + ".", e);
      }
    }
  }

  private void add(Path plugin) throws IOException {
    hasArchives |= plugin.toString().endsWith(".zip");
    List<URL> jars = new ArrayList<>();
    try (Stream<Path> files = Files.walk(plugin, FileVisitOption.FOLLOW_LINKS)) {
      for (Path jar : files.filter(file -> file.toString().endsWith(".jar")).sorted().toList()) {
        jars.add(jar.toUri().toURL());
      }
    }
    if (!jars.isEmpty()) {
      plugins.add(new PluginLoader(jars));
    }
  }

  /** Whether a class's name begins with this project's package, or a misspelling of it. */
  static boolean resemblesOurClass(String name) {
    return name.matches("\\w+\\.babelqueue\\..*") || beginsLike(name, "com.babelqueue.");
  }

  static boolean resemblesKafkaClass(String name) {
    return beginsLike(name, "org.apache.kafka.");
  }

  private static boolean beginsLike(String name, String prefix) {
    String lower = name.toLowerCase(Locale.ROOT);
    // A typo may have dropped or added up to two characters.
    return IntStream.rangeClosed(prefix.length() - 2, Math.min(prefix.length() + 2, lower.length()))
        .anyMatch(end -> NearestName.isTypoOf(lower.substring(0, end), prefix));
  }

  /** Returns the remedy for a missing class. */
  public String remedy() {
    return hasArchives
        ? "Unpack the archives in " + path + "."
        : "Correct the class name, or unpack its plugin into " + path + ".";
  }

  /**
   * Finds a class by its full name or by a Connect alias. Of several versions it picks the
   * requested version, else the one in the {@code preferred} loader, else the newest.
   *
   * @param version empty for any
   * @param kinds the class must implement one of these types
   */
  public Optional<Class<?>> find(
      String name, String version, @Nullable ClassLoader preferred, Class<?>... kinds) {
    return Stream.concat(Stream.of(PluginLoader.COMMAND_LINE), plugins.stream())
        .flatMap(loader -> Stream.of(kinds).flatMap(kind -> in(loader, name, kind).stream()))
        .max(
            Comparator.comparing((Class<?> type) ->
                    !version.isEmpty() && KafkaDefinitions.allows(version, versionOf(type)))
                .thenComparing(type -> type.getClassLoader().equals(preferred))
                .thenComparing(type -> new DefaultArtifactVersion(versionOf(type))));
  }

  private static Optional<Class<?>> in(ClassLoader loader, String name, Class<?> kind) {
    try {
      String type = name.contains(".") ? name : withAlias(loader, name, kind);
      if (loader.getResource(type.replace('.', '/') + ".class") == null
          || !(loader instanceof PluginLoader || type.startsWith("org.apache.kafka."))) {
        return Optional.empty();
      }
      Class<?> found = Class.forName(type, false, loader);
      return kind.isAssignableFrom(found) ? Optional.of(found) : Optional.empty();
    } catch (IOException | ClassNotFoundException | LinkageError e) {
      throw new CommandFailure(
          "Cannot load " + name + " from --plugin-path: " + e + ". Unpack its plugin again.", e);
    }
  }

  private static String withAlias(ClassLoader loader, String alias, Class<?> kind)
      throws IOException {
    String suffix = kind.getSimpleName().replaceFirst("^(Source|Sink)", "");
    for (URL services :
        Collections.list(loader.getResources("META-INF/services/" + kind.getName()))) {
      URLConnection file = services.openConnection();
      // Disables caching, which would keep the jar open.
      file.setUseCaches(false);
      try (InputStream in = file.getInputStream()) {
        for (String type :
            new String(in.readAllBytes(), UTF_8).replaceAll("#.*", "").split("\\s+", -1)) {
          if (type.endsWith("." + alias) || type.endsWith("." + alias + suffix)) {
            return type;
          }
        }
      }
    }
    return alias;
  }

  /** Returns the version in the manifest of a class's jar. */
  public static String versionOf(Class<?> type) {
    return Objects.requireNonNullElse(
        type.getPackage().getImplementationVersion(), "of unknown version");
  }

  static Object newInstance(Class<?> type) {
    return call(type, () -> type.getConstructor().newInstance());
  }

  /**
   * Runs a plugin's code with the plugin's loader as the thread's context class loader, which
   * libraries rely on.
   */
  public static <T> T call(Class<?> plugin, Callable<T> code) {
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(plugin.getClassLoader());
    try {
      return code.call();
    } catch (Exception | LinkageError e) {
      Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
      throw cause instanceof RuntimeException own
          ? own
          : new CommandFailure("Cannot run " + plugin.getName() + ": " + cause + ".", e);
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  @Override
  public void close() {
    for (PluginLoader plugin : plugins) {
      try {
        plugin.close();
      } catch (IOException e) {
        // The jars were only read, so nothing is lost.
      }
    }
  }
}
