package com.babelqueue.connect.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Reviews each released jar from its own contents, as a licence scanner would. It shares no code
 * and no list with {@code release/sbom}, which writes what is reviewed.
 */
class LicenceReviewIT {
  private static final String LICENCES = "META-INF/licences/";
  private static final String APACHE = "Apache-2.0";

  /** Words of each accepted licence, by its SPDX id. Somebody has to read any other one first. */
  private static final Map<String, String> WORDING =
      Map.ofEntries(
          Map.entry("BSD-2-Clause", "Redistributions in binary form must reproduce"),
          Map.entry("BSD-3-Clause", "may be used to endorse or promote"),
          Map.entry("BSL-1.0", "Boost Software License - Version 1.0"),
          Map.entry("EPL-2.0", "Eclipse Public License - v 2.0"),
          Map.entry("LicenseRef-Public-Domain", "Public Domain"),
          Map.entry("MIT", "this permission notice shall be included"),
          Map.entry("MIT-0", "MIT No Attribution"),
          Map.entry("MPL-2.0", "Mozilla Public License Version 2.0"),
          Map.entry("Unicode-DFS-2016", "a copy of the Unicode data files"));

  /** Words that show another library below a package: a usual name for that, or a domain. */
  private static final Pattern NESTED =
      Pattern.compile(
          "\\.(shaded?|third_?party|external|repackaged|relocated|vendor(ed)?)(\\.|$)"
              + "|\\.(com|org|net|io|javax|jakarta)\\.");

  private static final Pattern NATIVE = Pattern.compile("\\.(so|dll|dylib|jnilib|a)$");

  static List<Path> jars() {
    List<Path> jars = ReleaseFolder.files("*.jar");
    assertThat(jars).hasSize(15);
    return jars;
  }

  @ParameterizedTest
  @MethodSource("jars")
  void theNoticeBeginsWithOursAndHoldsThoseOfTheLibraries(Path jar) throws IOException {
    String notice = texts(jar, "META-INF/NOTICE").getFirst();

    assertThat(notice)
        .startsWith(projectName() + " ")
        .contains(texts(jar, LICENCES + ".+/NOTICE.*"));
    assertThat(texts(jar, "(META-INF/)?NOTICE.*")).hasSize(1);
  }

  @ParameterizedTest
  @MethodSource("jars")
  void theBillOfMaterialsListsTheLibraryOfEachPackage(Path jar) throws IOException {
    Map<String, String> owners = owners();
    Set<String> listed = listed(sbom(jar));
    Map<String, String> unlisted = new TreeMap<>();
    for (String name : packages(jar)) {
      String owner = owner(name, owners).orElse("a library that library-packages.txt lacks");
      if (listed.stream().noneMatch(library -> library.matches(owner.replace("*", "\\S*")))) {
        unlisted.put(name, owner);
      }
    }

    assertThat(unlisted).as("packages whose library release/sbom does not list").isEmpty();
  }

  @Test
  void aLibraryShadedBelowAKnownPackageIsUnknown() throws IOException {
    Map<String, String> owners = owners();

    assertThat(owner("redis.clients.jedis.args", owners)).contains("jedis");
    assertThat(owner("redis.clients.jedis.shaded.gson", owners)).isEmpty();
    assertThat(owner("redis.clients.jedis.com.google.gson", owners)).isEmpty();
    assertThat(owner("org.apache.pulsar.shade.okio", owners)).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("jars")
  void eachLibraryHasAnSpdxExpressionAndTheTextsThatItRequires(Path jar) throws IOException {
    List<String> missing = new ArrayList<>();
    for (JsonNode library : sbom(jar).path("components")) {
      String name = library.path("name").asString();
      JsonNode licence = library.at("/licenses/0");
      String spdx = licence.path("expression").asString(licence.at("/license/id").asString());
      Set<String> required = chosen(spdx);
      // The jar's own licence.
      required.remove(APACHE);
      String text = required.isEmpty() ? "" : String.join(" ", texts(jar, LICENCES + name + "/.+"));
      for (String id : required) {
        if (!WORDING.containsKey(id) || !text.contains(WORDING.get(id))) {
          missing.add(name + ": '" + id + "'");
        }
      }
    }

    assertThat(missing).as("licences that are unknown, or whose text is missing").isEmpty();
    assertThat(texts(jar, "META-INF/LICENSE").getFirst()).startsWith("Apache License Version 2.0");
  }

  /** The licences of an expression that apply if the first of each choice is taken. */
  private static Set<String> chosen(String spdx) {
    Set<String> ids = new TreeSet<>();
    for (String term : spdx.split(" AND ", -1)) {
      ids.add(term.replaceAll("^\\(| OR .*", ""));
    }
    return ids;
  }

  private static Optional<String> owner(String name, Map<String, String> owners) {
    String prefix = name;
    while (!owners.containsKey(prefix) && prefix.contains(".")) {
      prefix = prefix.substring(0, prefix.lastIndexOf('.'));
    }
    boolean nested = NESTED.matcher(name.substring(prefix.length())).find();
    return nested ? Optional.empty() : Optional.ofNullable(owners.get(prefix));
  }

  private static Map<String, String> owners() throws IOException {
    Map<String, String> owners = new TreeMap<>();
    try (InputStream in = LicenceReviewIT.class.getResourceAsStream("/library-packages.txt")) {
      new String(in.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(line -> line.split("\\s+", 2))
          .forEach(columns -> owners.put(columns[0], columns[1]));
    }
    return owners;
  }

  private static Set<String> packages(Path path) throws IOException {
    Set<String> packages = new TreeSet<>();
    try (JarFile jar = new JarFile(path.toFile())) {
      for (String entry : jar.stream().map(JarEntry::getName).toList()) {
        String name = entry.replaceFirst("^META-INF/versions/\\d+/", "");
        int slash = name.lastIndexOf('/');
        if (name.endsWith(".class")) {
          packages.add(name.substring(0, Math.max(0, slash)).replace('/', '.'));
        } else if (NATIVE.matcher(name).find()) {
          packages.add(name.substring(slash + 1).replaceAll("[-_]", "."));
        }
      }
    }
    assertThat(packages).contains("tools.jackson.databind");
    return packages;
  }

  /** The names of all components, and "part in whole" for each that is inside another. */
  private static Set<String> listed(JsonNode sbom) {
    Set<String> listed = new HashSet<>(sbom.findValuesAsString("name"));
    for (JsonNode whole : sbom.path("dependencies")) {
      for (JsonNode part : whole.path("dependsOn")) {
        listed.add(name(part) + " in " + name(whole.path("ref")));
      }
    }
    return listed;
  }

  private static String name(JsonNode purl) {
    return purl.asString().replaceAll(".*/|@.*", "");
  }

  private static JsonNode sbom(Path jar) throws IOException {
    return new ObjectMapper().readTree(texts(jar, "META-INF/sbom/.+").getFirst());
  }

  /** The files whose names match, with a single space for all white space. */
  private static List<String> texts(Path path, String names) throws IOException {
    Pattern wanted = Pattern.compile(names);
    List<String> texts = new ArrayList<>();
    try (JarFile jar = new JarFile(path.toFile())) {
      for (JarEntry entry : jar.stream().toList()) {
        if (!entry.isDirectory() && wanted.matcher(entry.getName()).matches()) {
          try (InputStream in = jar.getInputStream(entry)) {
            texts.add(new String(in.readAllBytes(), UTF_8).replaceAll("\\s+", " ").strip());
          }
        }
      }
    }
    return texts;
  }

  /** Returns the first line of the project's NOTICE, which a fork changes. */
  static String projectName() throws IOException {
    return Files.readAllLines(Path.of(System.getProperty("babelqueue.root"), "NOTICE")).getFirst();
  }
}
