package com.babelqueue.connect.benchmark.results;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The folder that holds what the benchmarks found: {@code benchmarks.json} with every figure and
 * command, and a page with a table for each {@link Question}. A run replaces its own rows and
 * leaves the others. For one thread.
 */
public final class ResultsFolder {
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(SerializationFeature.INDENT_OUTPUT)
          .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
          .build();

  private static final String COMMAND =
      "mvn -Pbenchmarks -DskipTests -pl benchmarks -am verify -Dbenchmarks=";

  private final Path folder;

  /**
   * @param folder created when it is missing
   */
  public ResultsFolder(Path folder) {
    this.folder = folder;
  }

  /**
   * Writes the rows of a run anew and renders all.
   *
   * @param run what tells it from other runs that answer the same question, such as the broker
   * @param words what {@code Benchmarks} was asked for
   * @param results in the order to show them in
   * @return the files that were written
   */
  public List<Path> write(Question question, String run, List<String> words, List<Result> results) {
    try {
      Files.createDirectories(folder);
      ObjectNode all = read();
      ObjectNode written = JSON.createObjectNode();
      written.put("command", COMMAND + "'" + String.join(" ", words) + "'");
      written.set("machine", JSON.valueToTree(Machine.describe()));
      ArrayNode rows = written.putArray("results");
      results.forEach(result -> rows.add(node(result)));
      ObjectNode runs = all.withObjectProperty(question.id());
      runs.set(run, written);
      List<Path> files = new ArrayList<>();
      files.add(put("benchmarks.json", JSON.writeValueAsString(all) + "\n"));
      files.add(put("benchmarks.md", new MarkdownTables(all).toString()));
      return files;
    } catch (IOException e) {
      throw new UncheckedIOException("results cannot be written to " + folder, e);
    }
  }

  /** Forgets all rows, so that the next page has none of an earlier run. */
  public void clear() throws IOException {
    Files.deleteIfExists(folder.resolve("benchmarks.json"));
  }

  private ObjectNode read() throws IOException {
    Path file = folder.resolve("benchmarks.json");
    return Files.exists(file)
        ? (ObjectNode) JSON.readTree(Files.readAllBytes(file))
        : JSON.createObjectNode();
  }

  private Path put(String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text);
  }

  private static JsonNode node(Result result) {
    ObjectNode node = JSON.createObjectNode();
    node.put("subject", result.subject());
    node.put("condition", result.condition());
    node.put("reference", result.reference());
    node.put("unit", result.unit());
    node.put("value", rounded(result.value()));
    node.put("referenceValue", rounded(result.referenceValue()));
    node.put("ratio", rounded(result.ratio()));
    if (result.bound() != null) {
      node.put("bound", result.bound().toString());
      node.put("boundValue", result.bound().value());
      node.put("met", result.met());
    }
    if (!result.more().isEmpty()) {
      ObjectNode more = node.putObject("more");
      new TreeMap<>(result.more()).forEach((name, value) -> more.put(name, rounded(value)));
    }
    return node;
  }

  /** Three decimals are more than a noisy machine can tell apart. */
  private static double rounded(double value) {
    return Math.round(value * 1_000) / 1_000.0;
  }
}
