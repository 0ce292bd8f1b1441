package com.babelqueue.connect.quickstart;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Which brokers take part: those that a person named, and the one that their own file is for. */
final class ChosenBrokers {
  // The JSON reader comes with the build, and this is asked before it.
  private static final Pattern CLASS =
      Pattern.compile("\"connector\\.class\"\\s*:\\s*\"([^\"]+)\"");

  private ChosenBrokers() {}

  /**
   * Returns their names, in the order in which they were named.
   *
   * @throws QuickstartException for a broker without a scene, and for a file that cannot be read
   */
  static List<String> of(QuickstartSettings settings) {
    Path root = settings.root();
    List<String> known = known(root);
    List<String> wanted = settings.scenario().brokers(settings.brokers());
    for (String name : wanted) {
      if (!known.contains(name)) {
        throw new QuickstartException(
            "quickstart.brokers names '" + name + "'; known are: " + String.join(", ", known));
      }
    }
    Set<String> brokers = new LinkedHashSet<>(wanted.isEmpty() ? known : wanted);
    settings
        .connector()
        .map(ChosenBrokers::connectorClass)
        .ifPresent(own ->
            known.stream()
                .filter(broker -> connectorClass(example(root, broker)).equals(own))
                .forEach(brokers::add));
    return List.copyOf(brokers);
  }

  /** A scene stands in a folder of its broker's name, and plays with the example of that name. */
  private static List<String> known(Path root) {
    try (Stream<Path> folders = Files.list(root.resolve(SceneModule.BROKERS))) {
      return folders
          .map(folder -> folder.getFileName().toString())
          .filter(name -> Files.isRegularFile(example(root, name)))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path example(Path root, String broker) {
    return root.resolve("config-examples").resolve(broker + "-source.json");
  }

  /** Empty where the file names none; what else is wrong with it is said when it is posted. */
  private static String connectorClass(Path file) {
    try {
      Matcher found = CLASS.matcher(Files.readString(file));
      return found.find() ? found.group(1) : "";
    } catch (IOException e) {
      throw new QuickstartException("connector file " + file + " cannot be read", e);
    }
  }
}
