package com.babelqueue.connect.transforms;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SettingsReference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.predicates.Predicate;
import org.junit.jupiter.api.Test;

/** The catalogue that users read says what the definitions of all that workers find do. */
class SettingsReferenceTest {

  private static final String OWN = SettingsReferenceTest.class.getPackageName();

  @Test
  void thePageIsCurrent() throws Exception {
    Map<String, String> sections = new LinkedHashMap<>();
    // Settings that several have are described where they come first.
    Map<String, String> described = new HashMap<>();
    for (Class<?> type :
        Stream.concat(types(Transformation.class), types(Predicate.class)).toList()) {
      List<String> rows = new ArrayList<>();
      String name = type.getSimpleName();
      for (String row :
          SettingsReference.rows((ConfigDef) type.getField("CONFIG_DEF").get(null))
              .getOrDefault("Settings", List.of())) {
        String first = described.putIfAbsent(row, name);
        rows.add(
            first == null
                ? row
                : row.replaceFirst(
                    "^((\\| .*? ){2}\\| ).*",
                    "$1As in [" + first + "](#" + first.toLowerCase(Locale.ROOT) + "). |"));
      }
      sections.put(
          name,
          (Predicate.class.isAssignableFrom(type) ? "Predicate. " : "")
              + SettingsReference.cell((String) type.getField("OVERVIEW_DOC").get(null))
              + (rows.isEmpty() ? "\n" : "\n\n" + SettingsReference.table(rows)));
    }
    String text =
        SettingsReference.page(
            "Transform and predicate settings",
            "Class names begin with `" + OWN + ".`. The main settings are bold.",
            sections);

    assertThat(
            SettingsReference.isPublished(
                Path.of(System.getProperty("babelqueue.root"), "docs/reference/transforms.md"),
                text))
        .as(
            "docs/reference/transforms.md is stale; run this test with -Dbabelqueue.docs.write=true")
        .isTrue();
  }

  private static Stream<Class<?>> types(Class<?> service) {
    return ServiceLoader.load(service).stream()
        .<Class<?>>map(ServiceLoader.Provider::type)
        .filter(type -> type.getPackageName().equals(OWN))
        .sorted(Comparator.comparing(Class::getSimpleName));
  }
}
