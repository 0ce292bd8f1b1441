package com.babelqueue.connect.release;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** The bill of materials of an archive with several plugins: theirs, put together as CycloneDX. */
final class BillOfMaterials {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String REFERENCE = "bom-ref";

  private final String reference;
  private final ObjectNode whole = JSON.createObjectNode();
  private final Map<String, JsonNode> components = new TreeMap<>();
  private final Map<String, Set<String>> dependencies = new TreeMap<>();

  BillOfMaterials(String name, String version) {
    reference = "pkg:maven/com.babelqueue/" + name + "@" + version;
    whole.put("bomFormat", "CycloneDX").put("specVersion", "1.6").put("version", 1);
    whole
        .putObject("metadata")
        .putObject("component")
        .put("type", "application")
        .put(REFERENCE, reference)
        .put("group", "com.babelqueue")
        .put("name", name)
        .put("version", version)
        .put("purl", reference)
        .putArray("licenses")
        .addObject()
        .putObject("license")
        .put("id", "Apache-2.0");
  }

  /** Adds a plugin, given by its own bill of materials. */
  void add(Path file) throws IOException {
    JsonNode sbom = JSON.readTree(file.toFile());
    JsonNode plugin = sbom.path("metadata").path("component");
    components.put(plugin.path(REFERENCE).asString(), plugin);
    dependsOn(reference).add(plugin.path(REFERENCE).asString());
    for (JsonNode component : sbom.path("components")) {
      components.put(component.path(REFERENCE).asString(), component);
    }
    for (JsonNode dependency : sbom.path("dependencies")) {
      Set<String> parts = dependsOn(dependency.path("ref").asString());
      dependency.path("dependsOn").forEach(part -> parts.add(part.asString()));
    }
  }

  private Set<String> dependsOn(String component) {
    return dependencies.computeIfAbsent(component, _ -> new TreeSet<>());
  }

  byte[] json() throws IOException {
    whole.putArray("components").addAll(components.values());
    var list = whole.putArray("dependencies");
    dependencies.forEach((component, parts) -> {
      ObjectNode dependency = list.addObject().put("ref", component);
      parts.forEach(dependency.putArray("dependsOn")::add);
    });
    return JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(whole);
  }
}
