package com.babelqueue.connect.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.config.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;

/** The generated pages in {@code docs/reference}, and the rows of generated tables. Stateless. */
public final class ReferencePages {

  private static final String STORE_PREFIX = "idempotency.redis.";

  private ReferencePages() {}

  /** Where a page is; for a connector outside this repository, in its own module. */
  public static Path path(String name) {
    return Path.of(System.getProperty("babelqueue.root", "."), "docs", "reference", name + ".md");
  }

  /** Fails while a page is stale; with {@code -Dbabelqueue.docs.write=true} writes it first. */
  public static void assertPublished(String name, String text) throws IOException {
    assertThat(SettingsReference.isPublished(path(name), text)).as(stale(path(name))).isTrue();
  }

  static String stale(Path page) {
    return page + " is stale; run SettingsReferenceTest with -Dbabelqueue.docs.write=true";
  }

  /**
   * The same for the settings that all sources, or all sinks, have.
   *
   * @param direction source or sink
   * @param definition of a connector whose own keys have no group
   * @param kafkaClient the entry for the settings of Kafka's clients
   */
  public static void assertCommonPublished(
      String direction, ConfigDef definition, Setting<?> kafkaClient) throws IOException {
    ConfigDef common = new ConfigDef();
    definition.configKeys().values().stream()
        .filter(key -> key.group != null && !key.name.startsWith(STORE_PREFIX))
        .forEach(common::define);
    Setting.define(
        common,
        kafkaClient,
        Setting.text(STORE_PREFIX + "*")
            .low(
                "With idempotency.store=redis, every [connection setting of Redis](../brokers/redis.md#settings) with this prefix in place of redis., such as idempotency.redis.uri."));
    Map<String, String> sections = new LinkedHashMap<>();
    SettingsReference.rows(common)
        .forEach((group, rows) ->
            sections.put(
                group.equals("Settings") ? "Prefixes" : group, SettingsReference.table(rows)));
    assertPublished(
        direction,
        SettingsReference.page(
            "Common " + direction + " settings",
            "Every "
                + direction
                + " connector has these settings, in addition to those on its broker's page. In the tables, the most important settings are bold.",
            sections));
  }

  /** The generated table rows of a page, by heading; none where there is no page. */
  static Map<String, List<String>> rows(Path page) throws IOException {
    Map<String, List<String>> rows = new LinkedHashMap<>();
    String heading = "";
    for (String line :
        text(page).lines().dropWhile(line -> !line.equals(SettingsReference.GENERATED)).toList()) {
      if (line.startsWith("##")) {
        heading = line.replaceFirst("#+ ", "");
      } else if (line.matches("\\| \\**`.*")) {
        rows.computeIfAbsent(heading, _ -> new ArrayList<>()).add(line);
      }
    }
    return rows;
  }

  /** Empty where there is no page. */
  static String text(Path page) throws IOException {
    return Files.exists(page) ? Files.readString(page) : "";
  }

  /** The setting of a row. */
  static String key(String row) {
    return row.split("`", -1)[1];
  }

  /** Whether a row's key is the given one, or a prefix entry that covers it. */
  static boolean covers(String row, String key) {
    String own = key(row);
    return own.endsWith("*") ? key.startsWith(own.substring(0, own.length() - 1)) : own.equals(key);
  }
}
