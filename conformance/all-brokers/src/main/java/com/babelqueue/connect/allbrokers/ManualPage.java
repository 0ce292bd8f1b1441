package com.babelqueue.connect.allbrokers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** The code blocks of a page of the manual. */
public record ManualPage(String text) {

  public static ManualPage read(String file) {
    try {
      return new ManualPage(Files.readString(Path.of(System.getProperty("babelqueue.root"), file)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public List<String> blocks(String language) {
    return Pattern.compile("(?s)```" + language + "\\R(.*?)```")
        .matcher(text)
        .results()
        .map(block -> block.group(1))
        .toList();
  }

  /** The only block that has this text. */
  public String block(String language, String part) {
    List<String> found = blocks(language).stream().filter(block -> block.contains(part)).toList();
    assertThat(found).as("blocks with %s", part).hasSize(1);
    return found.getFirst();
  }

  public Map<String, String> connector(String name) {
    return settings(JsonTrees.read(block("json", "\"name\": \"" + name + "\"")).path("config"));
  }

  /** The settings of a block without braces. */
  public Map<String, String> fragment(String key) {
    return settings(JsonTrees.read("{" + block("json", key) + "}"));
  }

  private static Map<String, String> settings(JsonNode config) {
    Map<String, String> settings = new TreeMap<>();
    config.properties().forEach(one -> settings.put(one.getKey(), one.getValue().asString()));
    return settings;
  }
}
