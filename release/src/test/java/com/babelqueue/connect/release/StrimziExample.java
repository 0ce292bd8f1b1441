package com.babelqueue.connect.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * The resources of {@code config-examples/strimzi.yml}.
 *
 * @param worker the {@code KafkaConnect}
 * @param connector the {@code KafkaConnector}
 */
record StrimziExample(JsonNode worker, JsonNode connector) {
  static StrimziExample read() throws IOException {
    Path file = Path.of(System.getProperty("babelqueue.root"), "config-examples", "strimzi.yml");
    try (MappingIterator<JsonNode> found =
        new YAMLMapper().readerFor(JsonNode.class).readValues(file.toFile())) {
      List<JsonNode> resources = found.readAll();
      return new StrimziExample(resources.get(0), resources.get(1));
    }
  }

  /**
   * Puts the archives that it names where the images that Strimzi builds have them: each artifact
   * in a folder of its own below that of its plugin.
   *
   * @return the worker's {@code plugin.path}
   */
  Path install(Path folder) throws IOException {
    Path plugins = Files.createDirectory(folder.resolve("plugins"));
    for (JsonNode plugin : worker.at("/spec/build/plugins")) {
      for (JsonNode artifact : plugin.path("artifacts")) {
        String url = artifact.path("url").asString();
        String archive = url.substring(url.lastIndexOf('/') + 1);
        ReleaseFolder.unpack(
            ReleaseFolder.file(archive),
            plugins.resolve(plugin.path("name").asString()).resolve(archive.replace(".zip", "")));
      }
    }
    return plugins;
  }
}
