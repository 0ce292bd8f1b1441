package com.babelqueue.connect.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectorExample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** What a user downloads is whole and says what it is. */
class ReleaseFilesIT {
  private static final String WHOLE = "babelqueue-kafka-connect-" + ReleaseFolder.VERSION + ".zip";

  static List<Path> jars() {
    return ReleaseFolder.files("*-plugin.jar");
  }

  static List<Path> componentArchives() {
    return ReleaseFolder.files("*.zip").stream()
        .filter(archive -> !archive.endsWith(WHOLE))
        .toList();
  }

  @Test
  void thereIsAnArchiveForEachPluginAndOneForAll() {
    assertThat(componentArchives()).hasSize(14).hasSameSizeAs(jars());
    assertThat(ReleaseFolder.file(WHOLE)).isRegularFile();
  }

  @ParameterizedTest
  @MethodSource("jars")
  void aJarKnowsItsVersionAndBringsTheLicencesOfItsParts(Path path) throws IOException {
    try (JarFile jar = new JarFile(path.toFile())) {
      Attributes manifest = jar.getManifest().getMainAttributes();
      assertThat(manifest.getValue("Implementation-Version")).isEqualTo(ReleaseFolder.VERSION);
      assertThat(manifest.getValue("Multi-Release")).isEqualTo("true");
      assertThat(jar.getEntry("META-INF/LICENSE")).isNotNull();
      assertThat(jar.stream().map(JarEntry::getName))
          .anyMatch(name -> name.startsWith("META-INF/licences/jackson-databind/"));
    }
  }

  /** As Confluent Hub's specification of component archives wants it. */
  @ParameterizedTest
  @MethodSource("componentArchives")
  void anArchiveHasTheLayoutOfConfluentHub(Path archive, @TempDir Path folder) throws IOException {
    ReleaseFolder.unpack(archive, folder);
    String name = archive.getFileName().toString().replace(".zip", "");
    Path component = folder.resolve(name);

    assertThat(folder).isDirectoryContaining(component::equals);
    JsonNode manifest = new ObjectMapper().readTree(component.resolve("manifest.json").toFile());
    assertThat(name)
        .isEqualTo(
            String.join(
                "-",
                manifest.at("/owner/username").asString(),
                manifest.path("name").asString(),
                manifest.path("version").asString()));
    assertThat(manifest.path("component_types"))
        .first()
        .extracting(JsonNode::asString)
        .isIn("source", "sink", "transform");
    assertThat(component.resolve(manifest.path("logo").asString())).isRegularFile();
    assertThat(component.resolve("lib")).isDirectoryContaining("glob:**-plugin.jar");
    assertThat(component.resolve("doc/LICENSE")).isRegularFile();
    assertThat(component.resolve("doc/NOTICE"))
        .content()
        .startsWith(LicenceReviewIT.projectName() + "\n");
    assertThat(component.resolve("doc/licences")).isNotEmptyDirectory();
  }

  @Test
  void anArchiveHasEveryFileOfTheExamples(@TempDir Path folder) throws IOException {
    Path archive = componentArchives().getFirst();
    ReleaseFolder.unpack(archive, folder);
    Path doc = folder.resolve(archive.getFileName().toString().replace(".zip", "/doc"));
    Path root = Path.of(System.getProperty("babelqueue.root"));

    try (Stream<Path> examples = Files.walk(root.resolve("config-examples"))) {
      assertThat(examples.filter(Files::isRegularFile).filter(file -> !file.toFile().isHidden()))
          .isNotEmpty()
          .allSatisfy(
              file -> assertThat(doc.resolve(root.relativize(file))).hasSameBinaryContentAs(file));
    }
  }

  @Test
  void eachLauncherHasTheLineEndingsOfItsSystem() {
    assertThat(ReleaseFolder.file("babelqueue-connect")).content().doesNotContain("\r");
    assertThat(ReleaseFolder.file("babelqueue-connect.cmd")).content().startsWith("@echo off\r\n");
  }

  @Test
  void everyFileHasItsChecksum() throws IOException, NoSuchAlgorithmException {
    List<String> sums = Files.readAllLines(ReleaseFolder.file("SHA256SUMS"));

    assertThat(sums).hasSize(ReleaseFolder.files("*").size() - 1);
    for (String line : sums) {
      String[] parts = line.split(" {2}", 2);
      byte[] content = Files.readAllBytes(ReleaseFolder.file(parts[1]));
      assertThat(HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content)))
          .as(parts[1])
          .isEqualTo(parts[0]);
    }
  }

  @Test
  void theBillOfMaterialsOfTheWholeHoldsThatOfEachPart() throws IOException {
    List<String> whole = components(ReleaseFolder.file(WHOLE.replace(".zip", ".cdx.json")));

    for (Path archive : componentArchives()) {
      String sbom = archive.getFileName().toString().replace(".zip", ".cdx.json");
      assertThat(whole).containsAll(components(ReleaseFolder.file(sbom)));
    }
  }

  @Test
  void theConnectorForStrimziIsTheExampleForSqs() throws IOException {
    JsonNode spec = StrimziExample.read().connector().path("spec");
    Map<String, String> settings =
        new ObjectMapper().convertValue(spec.path("config"), new TypeReference<>() {});
    settings.put("connector.class", spec.path("class").asString());
    settings.put("tasks.max", spec.path("tasksMax").asString());

    assertThat(settings).isEqualTo(ConnectorExample.read("sqs-source.json").settings());
  }

  private static List<String> components(Path sbom) throws IOException {
    return new ObjectMapper().readTree(sbom.toFile()).path("components").findValuesAsString("purl");
  }
}
