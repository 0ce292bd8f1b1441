package com.babelqueue.connect.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.contract.BrokerPage.Row;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.sink.SinkConnector;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * The reference that a user reads is the definition that the worker checks. Run with {@code
 * -Dbabelqueue.docs.write=true} it is written anew. A connector's module subclasses it.
 */
public abstract class SettingsReferenceContract {
  private final String broker;
  private final String direction;
  private final Class<?> connector;
  private final String overview;
  private final ConfigDef definition;

  /**
   * Takes what is special about a connector.
   *
   * @param end the connector for a person, such as {@code Redis sink}
   * @param connector its class, whose package names the page
   * @param overview goes on from the class's name
   */
  protected SettingsReferenceContract(
      String end, Class<?> connector, String overview, ConfigDef definition) {
    this.broker = end.replaceFirst(" (source|sink)$", "");
    this.direction = SinkConnector.class.isAssignableFrom(connector) ? "sink" : "source";
    this.connector = connector;
    this.overview = overview;
    this.definition = definition;
  }

  /**
   * Entries for the prefixes under which keys pass through, with keys such as {@code a.client.*}.
   */
  protected List<Setting<?>> prefixSettings() {
    return List.of();
  }

  @Test
  final void theReferenceIsUpToDate() throws IOException {
    String name = connector.getPackageName().replaceFirst(".*\\.", "");
    BrokerPage page = new BrokerPage(name);
    List<Row> rows = ownRows();
    if (Boolean.getBoolean("babelqueue.docs.write")) {
      page.write(broker, direction, rows);
    }

    assertThat(page.rowsOf(direction))
        .as(ReferencePages.stale(page.path()))
        .containsExactlyInAnyOrderElementsOf(rows);
  }

  /** Those that the page of the common settings does not have, or has with another default. */
  private List<Row> ownRows() throws IOException {
    List<String> common =
        ReferencePages.rows(ReferencePages.path(direction)).values().stream()
            .flatMap(List::stream)
            .toList();
    List<Row> rows = new ArrayList<>();
    Map<String, List<String>> groups = SettingsReference.rows(definition);
    String first = groups.keySet().iterator().next();
    rows.add(
        new Row(
            first, "| `connector.class` | `" + connector.getName() + "` | It " + overview + " |"));
    groups.forEach((group, texts) -> {
      for (String text : texts) {
        String key = ReferencePages.key(text);
        String same =
            common.stream().filter(row -> ReferencePages.covers(row, key)).findFirst().orElse(null);
        String start = text.replaceFirst("^((\\| .*? ){2}\\| ).*", "$1");
        if (same == null) {
          rows.add(new Row(group, text));
        } else if (ReferencePages.key(same).equals(key) && !same.startsWith(start)) {
          rows.add(
              new Row(
                  first,
                  start
                      + "The [common setting](../reference/"
                      + direction
                      + ".md), with another default. |"));
        }
      }
    });
    SettingsReference.rows(prefixes())
        .values()
        .forEach(texts -> texts.forEach(text -> rows.add(new Row("Prefixes", text))));
    return rows;
  }

  /** What the connector lets pass; one that nobody has described still gets its entry. */
  private ConfigDef prefixes() {
    ConfigDef prefixes = new ConfigDef();
    Method passing = ReflectionSupport.findMethod(connector, "passThroughPrefixes").orElseThrow();
    for (Object prefix :
        (List<?>)
            ReflectionSupport.invokeMethod(passing, ReflectionSupport.newInstance(connector))) {
      Setting.define(
          prefixes,
          prefixSettings().stream()
              .filter(setting -> setting.key().equals(prefix + "*"))
              .findFirst()
              .orElse(
                  Setting.text(prefix + "*")
                      .low("Passed to the broker's client without the prefix.")));
    }
    return prefixes;
  }

  @Test
  final void theDialectAgreesWithTheConnector() throws Exception {
    new DialectKeys(connector, definition).verify(direction);
  }

  @Test
  final void everyKeyHasADocumentationAndAPlace() {
    for (ConfigDef.ConfigKey key : definition.configKeys().values()) {
      assertThat(key.documentation).as(key.name).endsWith(".");
      assertThat(key.group).as(key.name).isNotBlank();
      assertThat(key.displayName).as(key.name).isNotBlank();
    }
  }

  /** A user interface would otherwise hide what a worker goes by or refuses. */
  @Test
  final void aSettingWithoutEffectIsHiddenUntilItIsSet() {
    List<String> hidden = hidden(Map.of());

    assertThat(hidden).isNotEmpty();
    for (String key : hidden) {
      Object fallback = definition.configKeys().get(key).defaultValue;
      String other = fallback instanceof Boolean on ? String.valueOf(!on) : "7";
      assertThat(hidden(Map.of(key, other))).doesNotContain(key);
    }
  }

  private List<String> hidden(Map<String, String> settings) {
    return definition.validate(settings).stream()
        .filter(value -> !value.visible())
        .map(ConfigValue::name)
        .toList();
  }
}
