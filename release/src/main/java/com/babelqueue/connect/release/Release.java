package com.babelqueue.connect.release;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Fills one folder with all that users download: the plugin jars, an archive for each plugin in the
 * layout of Confluent Hub, one archive with all of them, a bill of materials for each archive, the
 * command line, and the checksums.
 */
public final class Release {
  private static final String WHOLE = "babelqueue-kafka-connect";
  private static final String SBOM = ".cdx.json";

  private final Path folder;
  private final Instant time;

  private Release(Path folder, Instant time) {
    this.folder = folder;
    this.time = time;
  }

  /**
   * Arguments: the repository's root, the folder to fill, which is emptied before, the version, the
   * time that all entries get, and the address of the repository on its host.
   */
  public static void main(String[] args) throws IOException {
    Release release = new Release(Path.of(args[1]), Instant.parse(args[3]));
    release.empty();
    List<Plugin> plugins = Plugin.all(Path.of(args[0]));
    for (Plugin plugin : plugins) {
      release.add(plugin, new HubManifest(plugin, args[4], release.time));
    }
    release.addWhole(plugins, args[2], args[4]);
    release.addCommandLine(Path.of(args[0], "cli"));
    release.addChecksums();
    Release copy = new Release(Path.of(args[0], "target", "release"), release.time);
    copy.empty();
    for (Path file : release.files()) {
      Files.copy(file, copy.folder.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
    }
    System.out.println("[release] " + release.folder);
  }

  private void empty() throws IOException {
    Files.createDirectories(folder);
    for (Path file : files()) {
      Files.delete(file);
    }
  }

  private void add(Plugin plugin, HubManifest manifest) throws IOException {
    Files.copy(
        plugin.jar(),
        folder.resolve(plugin.jar().getFileName()),
        StandardCopyOption.REPLACE_EXISTING);
    Files.copy(plugin.sbom(), folder.resolve(plugin.archive() + SBOM));
    Archive.write(
        folder.resolve(plugin.archive() + ".zip"), time, entries(plugin, manifest.json()));
  }

  /** Each plugin has a folder of its own in there, as a worker's {@code plugin.path} wants it. */
  private void addWhole(List<Plugin> plugins, String version, String repository)
      throws IOException {
    Map<String, byte[]> entries = new TreeMap<>();
    BillOfMaterials sbom = new BillOfMaterials(WHOLE, version);
    for (Plugin plugin : plugins) {
      entries.putAll(entries(plugin, new HubManifest(plugin, repository, time).json()));
      sbom.add(plugin.sbom());
    }
    String name = WHOLE + "-" + version;
    Archive.write(folder.resolve(name + ".zip"), time, entries);
    Files.write(folder.resolve(name + SBOM), sbom.json());
  }

  /** Beside the archives, since a worker would scan it as a plugin. */
  private void addCommandLine(Path module) throws IOException {
    String name = "babelqueue-connect";
    Files.copy(module.resolve(name), folder.resolve(name), StandardCopyOption.COPY_ATTRIBUTES);
    Files.copy(module.resolve(name + ".cmd"), folder.resolve(name + ".cmd"));
    for (String ending : List.of(".jar", SBOM)) {
      Files.copy(module.resolve("target").resolve(name + ending), folder.resolve(name + ending));
    }
  }

  private static Map<String, byte[]> entries(Plugin plugin, byte[] manifest) throws IOException {
    Map<String, byte[]> entries = new TreeMap<>();
    plugin.files().forEach((name, bytes) -> entries.put(plugin.archive() + "/" + name, bytes));
    entries.put(plugin.archive() + "/manifest.json", manifest);
    return entries;
  }

  /** In the form that {@code sha256sum --check} reads. */
  private void addChecksums() throws IOException {
    StringBuilder sums = new StringBuilder();
    for (Path file : files()) {
      sums.append(sha256(file)).append("  ").append(file.getFileName()).append('\n');
    }
    Files.writeString(folder.resolve("SHA256SUMS"), sums);
  }

  private List<Path> files() throws IOException {
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> found = Files.newDirectoryStream(folder)) {
      found.forEach(files::add);
    }
    files.sort(null);
    return files;
  }

  private static String sha256(Path file) throws IOException {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has it", e);
    }
  }
}
