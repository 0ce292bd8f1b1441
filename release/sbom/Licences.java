import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The licences of the libraries in one jar: their SPDX expressions, texts and notices.
 *
 * <p>The expression comes from {@code spdx.txt}, or else from a dependency's POM. The POM of a
 * shaded library is never read: only some machines have it, and the jar must not depend on that.
 *
 * <p>The texts are those in the library's jar, and the files in {@code licences/<name>/}. If
 * neither has a {@code LICENSE}, it is {@code licences/<group>.txt}, or that of a group above. For
 * the Apache licence the plugin's own copy is enough.
 */
final class Licences {
  private static final String OWN_GROUP = "com.babelqueue";
  private static final String PLACE = "META-INF/licences/";
  private static final Pattern TEXT =
      Pattern.compile("(?i)(META-INF/)?(([\\w-]+-)?(LICEN[SC]E|NOTICE|COPYING)S?([-./][^/]*)*)");
  private static final Pattern NOTICE = Pattern.compile("(?i)^NOTICE");
  private static final Pattern OWN_LICENCE = Pattern.compile("(?i)^(LICEN[SC]E|COPYING)");
  private static final Pattern APACHE_IS_ENOUGH = Pattern.compile("Apache-2\\.0( OR \\S+)*");

  private static final Pattern POM_LICENCE =
      Pattern.compile("(?s)<license>.*?<name>\\s*(.*?)\\s*</name>");
  private static final Pattern POM_PARENT = Pattern.compile("(?s)<parent>.*?</parent>");

  private final Path repository;
  private final Path folder;
  private final Path unpacked;

  /** The lines of {@code spdx.txt}. */
  private final Map<String, String> listed = new HashMap<>();

  /** The expressions that POMs gave, by component. */
  private final Map<String, String> declared = new HashMap<>();

  /** The files of each library, by the library's name and then their own. */
  private final Map<String, Map<String, byte[]>> files = new TreeMap<>();

  private final Set<String> components = new TreeSet<>();

  /**
   * @param repository Maven's local repository
   * @param folder holds {@code spdx.txt} and {@code licences}
   * @param unpacked holds further {@code <group>.txt}, if the module's build has fetched any
   */
  Licences(Path repository, Path folder, Path unpacked) throws IOException {
    this.repository = repository;
    this.folder = folder.resolve("licences");
    this.unpacked = unpacked;
    for (String line : Files.readAllLines(folder.resolve("spdx.txt"))) {
      if (!line.isBlank() && !line.startsWith("#")) {
        String[] parts = line.split("\\s+", 2);
        listed.put(parts[0], parts[1]);
      }
    }
    listed.put(OWN_GROUP, "Apache-2.0");
  }

  /** Adds a dependency, whose jar and POM Maven has fetched. */
  void add(String component, Path file) throws IOException {
    if (listed(component).isEmpty()) {
      declared.put(component, spdxOf(component, namesInPom(component)));
    }
    components.add(component);
    try (JarFile jar = new JarFile(file.toFile())) {
      for (JarEntry entry : (Iterable<JarEntry>) jar.stream()::iterator) {
        Matcher name = TEXT.matcher(entry.getName());
        if (!entry.isDirectory() && !entry.getName().endsWith(".class") && name.matches()) {
          try (InputStream in = jar.getInputStream(entry)) {
            filesOf(component).put(name.group(2), in.readAllBytes());
          }
        }
      }
    }
  }

  /** Adds a library that is inside a dependency's jar. */
  void addShaded(String component) {
    if (listed(component).isEmpty()) {
      throw new IllegalStateException(component + " is shaded: put its licence into spdx.txt");
    }
    components.add(component);
  }

  String spdx(String component) {
    return listed(component).orElseGet(() -> declared.get(component));
  }

  /** Completes the texts, and returns them by their place in the plugin jar. */
  Map<String, byte[]> texts() throws IOException {
    for (String component : components) {
      complete(component);
    }
    Map<String, byte[]> texts = new TreeMap<>();
    files.forEach((library, own) ->
        own.forEach((name, text) -> texts.put(PLACE + library + "/" + name, text)));
    return texts;
  }

  /** Returns each distinct notice among the {@link #texts}, below the names of its libraries. */
  String notices() {
    Map<String, Set<String>> libraries = new LinkedHashMap<>();
    files.forEach((library, own) ->
        own.forEach((name, text) -> {
          if (NOTICE.matcher(name).find()) {
            String notice = new String(text, UTF_8).replace("\r", "").strip();
            libraries.computeIfAbsent(notice, _ -> new TreeSet<>()).add(library);
          }
        }));
    return libraries.entrySet().stream()
        .map(notice ->
            "\n"
                + "=".repeat(80)
                + "\nFrom "
                + String.join(", ", notice.getValue())
                + ":\n\n"
                + notice.getKey()
                + "\n")
        .collect(joining());
  }

  private void complete(String component) throws IOException {
    String[] parts = component.split(":");
    Map<String, byte[]> own = filesOf(component);
    Path kept = folder.resolve(parts[1]);
    if (Files.isDirectory(kept)) {
      // Without hidden files, which a file manager may leave there.
      try (DirectoryStream<Path> found = Files.newDirectoryStream(kept, "[!.]*")) {
        for (Path file : found) {
          own.putIfAbsent(file.getFileName().toString(), Files.readAllBytes(file));
        }
      }
    }
    Optional<Path> ofGroup = textOf(parts[0]);
    if (ofGroup.isPresent() && own.keySet().stream().noneMatch(OWN_LICENCE.asPredicate())) {
      own.put("LICENSE", Files.readAllBytes(ofGroup.get()));
    }
    if (!APACHE_IS_ENOUGH.matcher(spdx(component)).matches()
        && own.keySet().stream().allMatch(NOTICE.asPredicate())) {
      throw new IllegalStateException(
          "%s has no text of %s: put it into %s".formatted(component, spdx(component), kept));
    }
  }

  private Map<String, byte[]> filesOf(String component) {
    return files.computeIfAbsent(component.split(":")[1], _ -> new TreeMap<>());
  }

  private Optional<Path> textOf(String group) {
    int dot = group.lastIndexOf('.');
    return Stream.of(folder, unpacked)
        .map(parent -> parent.resolve(group + ".txt"))
        .filter(Files::exists)
        .findFirst()
        .or(() -> dot < 0 ? Optional.empty() : textOf(group.substring(0, dot)));
  }

  private Optional<String> listed(String component) {
    String[] parts = component.split(":");
    return Optional.ofNullable(
        listed.getOrDefault(parts[0] + ":" + parts[1], listed.get(parts[0])));
  }

  private static String spdxOf(String component, List<String> names) {
    String name = names.size() == 1 ? names.getFirst() : "";
    if (name.matches("(?i)(The )?Apache[ -]((Software )?License,? )?(Version )?2\\.0")) {
      return "Apache-2.0";
    }
    if (name.matches("(The )?MIT( License)?( \\(MIT\\))?")) {
      return "MIT";
    }
    throw new IllegalStateException(
        "%s is under %s: put its SPDX expression into spdx.txt".formatted(component, names));
  }

  /** The names of the licences in the component's POM, or else in its parent's. */
  private List<String> namesInPom(String component) throws IOException {
    String[] parts = component.split(":");
    String pom =
        Files.readString(
            repository
                .resolve(parts[0].replace('.', '/'))
                .resolve(Path.of(parts[1], parts[2], parts[1] + "-" + parts[2] + ".pom")));
    List<String> names = POM_LICENCE.matcher(pom).results().map(found -> found.group(1)).toList();
    Matcher parent = POM_PARENT.matcher(pom);
    if (names.isEmpty() && parent.find()) {
      return namesInPom(
          Stream.of("groupId", "artifactId", "version")
              .map(tag -> value(parent.group(), tag))
              .collect(joining(":")));
    }
    return names;
  }

  private static String value(String xml, String tag) {
    return xml.replaceFirst("(?s).*<" + tag + ">\\s*(.*?)\\s*</" + tag + ">.*", "$1");
  }
}
