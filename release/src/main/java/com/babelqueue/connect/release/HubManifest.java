package com.babelqueue.connect.release;

import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;

/**
 * The {@code manifest.json} of a component archive, as Confluent Hub specifies it.
 *
 * @param repository the repository's address on its host
 * @param time of the release
 */
record HubManifest(Plugin plugin, String repository, Instant time) {
  /** Begins the names of archives and of the folders in them. */
  static final String OWNER = "babelqueue";

  /** Lies in the folder {@code assets} of each archive. */
  static final String LOGO = "babelqueue.png";

  private static final String SITE = "https://babelqueue.com";

  byte[] json() throws IOException {
    String logo = "assets/" + LOGO;
    Map<String, Object> manifest = new HashMap<>();
    manifest.put("name", plugin.name());
    manifest.put("version", plugin.version());
    manifest.put("title", "BabelQueue: " + plugin.title());
    manifest.put("description", description());
    manifest.put(
        "owner",
        Map.of(
            "username",
            OWNER,
            "type",
            "organization",
            "name",
            "BabelQueue",
            "url",
            SITE,
            "logo",
            logo));
    manifest.put(
        "support",
        Map.of(
            "provider_name",
            "BabelQueue",
            "summary",
            "Ask questions and report bugs in the repository's issue tracker.",
            "url",
            repository + "/issues",
            "logo",
            logo));
    manifest.put("tags", List.of("babelqueue", "queue", plugin.module().getFileName().toString()));
    manifest.put("requirements", List.of("Kafka Connect 3.7 or later", "Java 17 or later"));
    manifest.put(
        "features",
        Map.of(
            "supported_encodings", List.of("any"),
            "single_message_transforms", true,
            "confluent_control_center_integration", true,
            "kafka_connect_api", true));
    manifest.put("logo", logo);
    manifest.put("documentation_url", repository + "#readme");
    manifest.put("source_url", repository);
    manifest.put("docker_image", Map.of());
    manifest.put(
        "license",
        List.of(
            Map.of(
                "name", "Apache License 2.0",
                "url", "https://opensource.org/license/apache-2-0")));
    manifest.put("component_types", List.of(plugin.type()));
    manifest.put("release_date", time.atZone(ZoneOffset.UTC).toLocalDate().toString());
    return new ObjectMapper()
        .writerWithDefaultPrettyPrinter()
        .with(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
        .writeValueAsBytes(manifest);
  }

  private String description() {
    if (plugin.module().endsWith("reinject")) {
      return "Re-injects records from Kafka retry topics when their delay is over, and redrives dead letters.";
    }
    String broker = plugin.title().replaceFirst(" (source|sink)$", "");
    return switch (plugin.type()) {
      case "source" ->
          "Moves messages from " + broker + " to Kafka topics, with at-least-once delivery.";
      case "sink" ->
          "Sends records from Kafka topics to " + broker + ", with at-least-once delivery.";
      default -> "Transforms and predicates for JSON messages and BabelQueue envelopes.";
    };
  }
}
