import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes the software bill of materials of a plugin jar, as CycloneDX: beside the jar, and into it
 * below {@code META-INF/sbom}. The licences and notices of what is inside go below {@code
 * META-INF/licences}, and the jar gets its {@code META-INF/NOTICE}.
 *
 * <p>It tells what the jar holds, not what was asked for: a dependency is listed when classes or
 * native libraries of it are inside, and the build fails on any that no listed component accounts
 * for. What a dependency has shaded itself is listed as well, where its own jar or {@code
 * shaded.txt} says so.
 *
 * <p>The build compiles and runs this file: it takes a second and works offline. CycloneDX's Maven
 * plugin takes ten for each jar, runs only online, and sees nothing of what is shaded.
 *
 * <p>A component is written as {@code group:name:version} throughout.
 */
final class PluginSbom {
  /** The prefix of Netty's packages in a plugin jar. */
  private static final String SHADED = "shaded/babelqueue/";

  /** The packages whose classes the SQS connectors move into a subpackage of their own. */
  private static final List<String> RELOCATED =
      List.of("software/amazon/awssdk/", "org/apache/hc/");

  /** Where a jar has its classes for newer versions of Java. */
  private static final Pattern VERSION = Pattern.compile("META-INF/versions/\\d+/");

  private static final String NETTY_NATIVE = "META-INF/native/libnetty";

  /** The name of a class file or of a native library. */
  private static final Pattern CODE = Pattern.compile("\\.(class|so|dll|dylib|jnilib|a)$");

  private final Path repository;
  private final Map<String, Set<String>> shaded;

  /** Every component inside, with the hash of its jar; empty where it has none of its own. */
  private final Map<String, String> hashes = new TreeMap<>();

  /** What components bring inside their own jar. */
  private final Map<String, Set<String>> contents = new TreeMap<>();

  private final Licences licences;

  private PluginSbom(Path repository, Path folder, Path plugin) throws IOException {
    this.repository = repository;
    shaded = readShaded(folder.resolve("shaded.txt"));
    licences = new Licences(repository, folder, plugin.resolveSibling("licences"));
  }

  /**
   * Arguments: the plugin jar, the component that it is, the class path that it was packaged from,
   * the local Maven repository, the folder of {@code shaded.txt}, and the project's own notice.
   */
  public static void main(String[] args) throws IOException {
    Path plugin = Path.of(args[0]);
    PluginSbom sbom = new PluginSbom(Path.of(args[3]), Path.of(args[4]), plugin);
    sbom.account(plugin, args[2].split(File.pathSeparator));

    String json = sbom.json(args[1]);
    String name = plugin.getFileName().toString().replaceFirst("jar$", "cdx.json");
    Files.writeString(plugin.resolveSibling(name), json);
    Map<String, byte[]> texts = new TreeMap<>(sbom.licences.texts());
    String notice = Files.readString(Path.of(args[5])) + sbom.licences.notices();
    texts.put("META-INF/NOTICE", notice.getBytes(UTF_8));
    texts.put("META-INF/sbom/" + name(args[1]) + ".cdx.json", json.getBytes(UTF_8));
    addTo(plugin, texts);
  }

  private void account(Path plugin, String[] classPath) throws IOException {
    Set<String> packaged = classes(plugin);
    Set<String> unknown = new TreeSet<>(packaged);
    for (String element : classPath) {
      Path path = Path.of(element);
      Set<String> classes = classes(path);
      classes.addAll(classes.stream().map(PluginSbom::relocated).toList());
      if (Files.isRegularFile(path) && classes.stream().anyMatch(packaged::contains)) {
        add(path);
      }
      unknown.removeAll(classes);
    }
    if (!unknown.isEmpty()) {
      throw new IllegalStateException(
          plugin + " holds code that comes from no known component: " + unknown);
    }
  }

  private static String relocated(String name) {
    for (String prefix : RELOCATED) {
      if (name.startsWith(prefix)) {
        return prefix + "babelqueue/" + name.substring(prefix.length());
      }
    }
    if (name.startsWith(NETTY_NATIVE)) {
      return name.replace("libnetty", "libshaded_babelqueue_netty");
    }
    Matcher version = VERSION.matcher(name);
    return version.lookingAt()
        ? version.group() + SHADED + name.substring(version.end())
        : SHADED + name;
  }

  private void add(Path jar) throws IOException {
    Set<String> named = namedIn(jar);
    String component = component(jar, named);
    Set<String> inside = new TreeSet<>(named);
    inside.addAll(shadedIn(component));
    inside.remove(component);
    for (String part : inside) {
      hashes.putIfAbsent(part, "");
      licences.addShaded(part);
    }
    hashes.put(component, sha256(jar));
    licences.add(component, jar);
    contents.put(component, inside);
  }

  /** A jar is known by its place in the repository; one of this build by what it says of itself. */
  private String component(Path jar, Set<String> named) {
    if (jar.startsWith(repository)) {
      Path version = jar.getParent();
      Path name = version.getParent();
      String group = repository.relativize(name.getParent()).toString();
      return String.join(
          ":",
          group.replace(File.separatorChar, '.'),
          name.getFileName().toString(),
          version.getFileName().toString());
    }
    return named.stream()
        .filter(component -> jar.getFileName().toString().startsWith(name(component)))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(jar + " does not say what it is"));
  }

  private Set<String> shadedIn(String component) {
    String library = component.substring(0, component.lastIndexOf(':') + 1);
    for (Map.Entry<String, Set<String>> entry : shaded.entrySet()) {
      if (entry.getKey().startsWith(library) && !entry.getKey().equals(component)) {
        throw new IllegalStateException(
            "shaded.txt tells what is inside " + entry.getKey() + ", but packaged is " + component);
      }
    }
    return shaded.getOrDefault(component, Set.of());
  }

  private String json(String plugin) {
    String components =
        hashes.entrySet().stream()
            .map(entry -> describe(entry.getKey(), entry.getValue()))
            .collect(joining(",\n    "));
    Map<String, Collection<String>> parts = new TreeMap<>(contents);
    parts.put(plugin, contents.keySet());
    String dependencies =
        parts.entrySet().stream()
            .filter(entry -> !entry.getValue().isEmpty())
            .map(entry -> dependsOn(entry.getKey(), entry.getValue()))
            .collect(joining(",\n    "));
    return """
    {
      "bomFormat": "CycloneDX",
      "specVersion": "1.6",
      "version": 1,
      "metadata": {"component": %s},
      "components": [
        %s
      ],
      "dependencies": [
        %s
      ]
    }
    """
        .formatted(describe(plugin, ""), components, dependencies);
  }

  private String describe(String component, String hash) {
    String[] parts = component.split(":");
    String hashes =
        hash.isEmpty()
            ? ""
            : ", \"hashes\": [{\"alg\": \"SHA-256\", \"content\": \"" + hash + "\"}]";
    String spdx = licences.spdx(component);
    String licence =
        spdx.contains(" ") || spdx.startsWith("LicenseRef-")
            ? ", \"licenses\": [{\"expression\": \"" + spdx + "\"}]"
            : ", \"licenses\": [{\"license\": {\"id\": \"" + spdx + "\"}}]";
    return ("{\"type\": \"library\", \"bom-ref\": \"%1$s\", \"group\": \"%2$s\", \"name\":"
            + " \"%3$s\", \"version\": \"%4$s\", \"purl\": \"%1$s\"%5$s%6$s}")
        .formatted(purl(component), parts[0], parts[1], parts[2], hashes, licence);
  }

  private static String dependsOn(String component, Collection<String> parts) {
    return parts.stream()
        .map(part -> "\"" + purl(part) + "\"")
        .collect(joining(", ", "{\"ref\": \"" + purl(component) + "\", \"dependsOn\": [", "]}"));
  }

  private static String purl(String component) {
    String[] parts = component.split(":");
    return "pkg:maven/" + parts[0] + "/" + parts[1] + "@" + parts[2];
  }

  private static String name(String component) {
    return component.split(":")[1];
  }

  /** The components below each line that is not indented are inside the one that it names. */
  private static Map<String, Set<String>> readShaded(Path file) throws IOException {
    Map<String, Set<String>> shaded = new TreeMap<>();
    Set<String> inside = Set.of();
    for (String line : Files.readAllLines(file)) {
      if (line.startsWith(" ")) {
        inside.add(line.strip());
      } else if (!line.isBlank() && !line.startsWith("#")) {
        inside = new TreeSet<>();
        shaded.put(line.strip(), inside);
      }
    }
    return shaded;
  }

  /** What Maven has written into a jar about itself and about what was shaded into it. */
  private static Set<String> namedIn(Path file) throws IOException {
    Set<String> named = new TreeSet<>();
    try (JarFile jar = new JarFile(file.toFile())) {
      for (JarEntry entry : (Iterable<JarEntry>) jar.stream()::iterator) {
        if (entry.getName().matches("META-INF/maven/.+/pom\\.properties")) {
          Properties pom = new Properties();
          try (InputStream in = jar.getInputStream(entry)) {
            pom.load(in);
          }
          named.add(
              String.join(
                  ":",
                  pom.getProperty("groupId"),
                  pom.getProperty("artifactId"),
                  pom.getProperty("version")));
        }
      }
    }
    return named;
  }

  /** The classes and native libraries in a jar or folder, as paths; none of what does not exist. */
  private static Set<String> classes(Path path) throws IOException {
    if (Files.isDirectory(path)) {
      try (var files = Files.walk(path)) {
        return files
            .map(file -> path.relativize(file).toString().replace(File.separatorChar, '/'))
            .filter(CODE.asPredicate())
            .collect(Collectors.toCollection(HashSet::new));
      }
    }
    if (!Files.exists(path)) {
      return new HashSet<>();
    }
    try (JarFile jar = new JarFile(path.toFile())) {
      return jar.stream()
          .map(JarEntry::getName)
          .filter(CODE.asPredicate())
          .collect(Collectors.toCollection(HashSet::new));
    }
  }

  /** What is new gets the time of what is there, so that the jar stays reproducible. */
  private static void addTo(Path plugin, Map<String, byte[]> texts) throws IOException {
    try (FileSystem jar = FileSystems.newFileSystem(plugin)) {
      Path metadata = jar.getPath("META-INF");
      FileTime time = Files.getLastModifiedTime(metadata);
      Set<Path> written = new TreeSet<>();
      for (Map.Entry<String, byte[]> text : texts.entrySet()) {
        Path file = jar.getPath(text.getKey());
        Files.createDirectories(file.getParent());
        Files.write(file, text.getValue());
        for (Path path = file; !path.equals(metadata); path = path.getParent()) {
          written.add(path);
        }
      }
      for (Path path : written) {
        Files.getFileAttributeView(path, BasicFileAttributeView.class).setTimes(time, time, time);
      }
    }
  }

  private static String sha256(Path file) throws IOException {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      return HexFormat.of().formatHex(digest.digest(Files.readAllBytes(file)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has it", e);
    }
  }
}
