package com.babelqueue.connect.release;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * One plugin jar and what belongs to it. All that is said about it comes from the jar and its
 * place.
 *
 * @param root the repository
 * @param module the module's folder below it
 * @param title such as {@code Redis source}
 */
record Plugin(Path root, Path module, Path jar, String title, String version) {
  private static final String LICENCES = "META-INF/licences/";
  private static final String NAME_PREFIX = "BabelQueue Connect: ";
  private static final String DOCUMENTATION =
      ".*(\\.(md|json|avsc|yml|svg|conf|properties)|Dockerfile)";

  /** Returns all that the last build has made, in the order of their folders. */
  static List<Plugin> all(Path root) throws IOException {
    List<Path> modules = new ArrayList<>(List.of(root.resolve("smt")));
    for (String room : List.of("source-connectors", "sink-connectors")) {
      try (DirectoryStream<Path> found = Files.newDirectoryStream(root.resolve(room))) {
        found.forEach(modules::add);
      }
    }
    modules.sort(null);
    List<Plugin> plugins = new ArrayList<>();
    for (Path module : modules) {
      Path target = module.resolve("target");
      if (Files.isDirectory(target)) {
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(target, "*-plugin.jar")) {
          for (Path jar : jars) {
            plugins.add(read(root, module, jar));
          }
        }
      }
    }
    return plugins;
  }

  private static Plugin read(Path root, Path module, Path path) throws IOException {
    try (JarFile jar = new JarFile(path.toFile())) {
      Attributes manifest = jar.getManifest().getMainAttributes();
      return new Plugin(
          root,
          root.relativize(module),
          path,
          manifest.getValue("Implementation-Title").replace(NAME_PREFIX, ""),
          manifest.getValue("Implementation-Version"));
    }
  }

  /** What it is for Confluent Hub: {@code source}, {@code sink} or {@code transform}. */
  String type() {
    return module.startsWith("smt") ? "transform" : module.toString().replaceFirst("-.*", "");
  }

  /** Such as {@code kafka-connect-redis-source}. */
  String name() {
    return module.startsWith("smt")
        ? "kafka-connect-transforms"
        : "kafka-connect-" + module.getFileName() + "-" + type();
  }

  /** The archive's name without its ending, which is also that of the only folder in it. */
  String archive() {
    return HubManifest.OWNER + "-" + name() + "-" + version;
  }

  Path sbom() {
    return jar.resolveSibling(jar.getFileName().toString().replaceFirst("jar$", "cdx.json"));
  }

  /** What lies in the archive beside its manifest, by path. */
  Map<String, byte[]> files() throws IOException {
    Map<String, byte[]> files = new TreeMap<>();
    files.put("lib/" + jar.getFileName(), Files.readAllBytes(jar));
    files.put("assets/" + HubManifest.LOGO, Files.readAllBytes(logo()));
    files.put("doc/sbom.cdx.json", Files.readAllBytes(sbom()));
    // At their places in the repository, so that links between them lead somewhere.
    for (String page : List.of("LICENSE", "README.md", "CHANGELOG.md", "SECURITY.md")) {
      files.put("doc/" + page, Files.readAllBytes(root.resolve(page)));
    }
    for (String folder : List.of("docs", "config-examples")) {
      try (Stream<Path> found = Files.walk(root.resolve(folder))) {
        for (Path page : found.filter(file -> file.toString().matches(DOCUMENTATION)).toList()) {
          files.put("doc/" + slashed(root.relativize(page)), Files.readAllBytes(page));
        }
      }
    }
    try (JarFile opened = new JarFile(jar.toFile())) {
      try (InputStream in = opened.getInputStream(opened.getEntry("META-INF/NOTICE"))) {
        files.put("doc/NOTICE", in.readAllBytes());
      }
      for (JarEntry entry : (Iterable<JarEntry>) opened.stream()::iterator) {
        if (entry.getName().startsWith(LICENCES) && !entry.isDirectory()) {
          try (InputStream in = opened.getInputStream(entry)) {
            String name = entry.getName().substring(LICENCES.length());
            files.put("doc/licences/" + name, in.readAllBytes());
          }
        }
      }
    }
    return files;
  }

  private Path logo() {
    return root.resolve("release/assets").resolve(HubManifest.LOGO);
  }

  private static String slashed(Path path) {
    return path.toString().replace('\\', '/');
  }
}
