package com.babelqueue.connect.cli.connector;

import com.babelqueue.connect.broker.rules.Keys;
import com.babelqueue.connect.cli.console.CommandFailure;
import com.babelqueue.connect.cli.console.TextFile;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the connectors of a file: JSON with or without its {@code config} wrapper, {@code
 * .properties}, or Strimzi's resources. No error quotes the file, which may hold secrets.
 * Stateless.
 */
public final class ConnectorFile {

  private static final Pattern RESOURCE = Pattern.compile("(?m)^(apiVersion|kind): ");
  private static final Pattern DUPLICATE = Pattern.compile("Duplicate field '([^']*)'");

  /** How a file is written. */
  public enum Form {
    JSON,
    /** JSON with {@code config}, but without the {@code name} that belongs beside it. */
    UNNAMED_REQUEST,
    PROPERTIES,
    RESOURCE
  }

  /**
   * One connector of a file.
   *
   * @param initialState empty unless the file asks for one, such as PAUSED
   */
  public record Entry(Map<String, String> settings, Form form, String initialState) {
    public ConnectorState connector() {
      return ConnectorState.ofFile(settings);
    }
  }

  private ConnectorFile() {}

  /** Returns the settings of each connector, with a name and a class. */
  public static List<Entry> read(TextFile saved) {
    List<Entry> connectors = parse(saved);
    // PUT /connectors/<name>/config takes the name from its path.
    String name = String.valueOf(saved.file().getFileName()).replaceFirst("(?<=.)\\.[^.]*$", "");
    connectors.forEach(entry -> entry.settings().putIfAbsent("name", name));
    return connectors;
  }

  private static List<Entry> parse(TextFile saved) {
    Path file = saved.file();
    String text = saved.text();
    String start = text.stripLeading();
    String name = String.valueOf(file.getFileName());
    List<Entry> connectors;
    if (start.isEmpty()) {
      throw new CommandFailure(file + " is empty. babelqueue-connect init writes a connector.");
    } else if (start.startsWith("{") || start.startsWith("[") || name.endsWith(".json")) {
      connectors = List.of(ofJson(file, text));
    } else if (RESOURCE.matcher(text).find() || name.matches(".*\\.ya?ml")) {
      connectors = ofResources(file, text);
    } else {
      connectors = List.of(new Entry(saved.properties(), Form.PROPERTIES, ""));
    }
    for (Entry entry : connectors) {
      Map<String, String> connector = entry.settings();
      if (connector.getOrDefault(Keys.CLASS, "").isBlank()) {
        throw new CommandFailure(
            file
                + " has no "
                + Keys.CLASS
                + ". babelqueue-connect init writes a complete connector.");
      }
    }
    return connectors;
  }

  private static Entry ofJson(Path file, String text) {
    JsonNode root;
    try {
      root =
          JsonMapper.builder()
              .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
              .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
              .build()
              .readTree(text);
    } catch (IOException e) {
      throw malformed(file, "JSON", e);
    }
    if (root.path("kind").asText().equals("KafkaConnector")) {
      return ofResource(file, root);
    }
    boolean wrapped = root.has("config") && !root.has(Keys.CLASS);
    Map<String, String> settings = settings(file, wrapped ? root.path("config") : root);
    if (wrapped && root.hasNonNull("name")) {
      String name = root.path("name").asText();
      if (!name.equals(settings.getOrDefault("name", name))) {
        throw new CommandFailure(file + " has two different names. Remove the one in config.");
      }
      settings.put("name", name);
    }
    return new Entry(
        settings,
        wrapped && !root.hasNonNull("name") ? Form.UNNAMED_REQUEST : Form.JSON,
        wrapped ? root.path("initial_state").asText("") : "");
  }

  private static List<Entry> ofResources(Path file, String text) {
    ObjectMapper yaml =
        YAMLMapper.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();
    List<Entry> connectors = new ArrayList<>();
    try {
      for (JsonNode resource :
          yaml.readerFor(JsonNode.class).<JsonNode>readValues(text).readAll()) {
        if (resource != null && resource.path("kind").asText().equals("KafkaConnector")) {
          connectors.add(ofResource(file, resource));
        }
      }
    } catch (IOException e) {
      throw malformed(file, "YAML", e);
    }
    if (connectors.isEmpty()) {
      throw new CommandFailure(file + " has no resource of kind KafkaConnector.");
    }
    return connectors;
  }

  private static Entry ofResource(Path file, JsonNode resource) {
    JsonNode spec = resource.path("spec");
    Map<String, String> settings =
        spec.has("config") ? settings(file, spec.path("config")) : new LinkedHashMap<>();
    settings.put("name", resource.path("metadata").path("name").asText(""));
    settings.put(Keys.CLASS, spec.path("class").asText());
    if (spec.has("tasksMax")) {
      settings.put("tasks.max", spec.path("tasksMax").asText());
    }
    String state = spec.path("state").asText(spec.path("pause").asBoolean() ? "paused" : "");
    return new Entry(settings, Form.RESOURCE, state.toUpperCase(Locale.ROOT));
  }

  private static Map<String, String> settings(Path file, JsonNode object) {
    if (!object.isObject()) {
      throw new CommandFailure(
          file + " holds no object of settings. Expected {\"name\": ..., \"config\": {...}}.");
    }
    Map<String, String> settings = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> setting : object.properties()) {
      if (setting.getValue().isContainerNode() || setting.getValue().isNull()) {
        throw new CommandFailure(
            "%s: %s is null, a list or an object. Write a string, with commas between the entries of a list."
                .formatted(file, setting.getKey()));
      }
      settings.put(setting.getKey(), setting.getValue().asText());
    }
    return settings;
  }

  private static CommandFailure malformed(Path file, String language, IOException e) {
    JsonLocation at = e instanceof JsonProcessingException parse ? parse.getLocation() : null;
    String where = at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
    Matcher duplicate = DUPLICATE.matcher(String.valueOf(e.getMessage()));
    if (duplicate.lookingAt()) {
      return new CommandFailure(
          file + " sets " + duplicate.group(1) + " again" + where + ". Remove one.", e);
    }
    String suspects =
        language.equals("JSON")
            ? "commas, quotes and braces, and remove comments"
            : "indentation and quotes";
    return new CommandFailure(
        file + " is not valid " + language + where + ". Check " + suspects + ".", e);
  }

  /** A file's only connector, with a name. */
  public static Entry named(TextFile saved) {
    return single(saved, read(saved));
  }

  /** A file's only connector. It has a name only if the file gives it one. */
  public static Entry only(TextFile saved) {
    return single(saved, parse(saved));
  }

  private static Entry single(TextFile saved, List<Entry> entries) {
    if (entries.size() > 1) {
      throw new CommandFailure(saved.file() + " has several connectors. Give each a file.");
    }
    return entries.get(0);
  }
}
