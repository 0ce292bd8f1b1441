package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads a connector with transforms from a short text. */
final class Chains {
  private Chains() {}

  /**
   * Reads a connector's class and settings, and after each &gt; a transform's type and settings.
   * The transforms are t1, t2 and so on. A key that begins with {@code p.} is one of the
   * transform's predicate, and single quotes stand for double quotes.
   */
  static Map<String, String> connector(String text) {
    String[] parts = text.replace('\'', '"').split(" > ", -1);
    Map<String, String> settings = new HashMap<>();
    put(settings, "", Keys.CLASS + "=" + parts[0]);
    List<String> aliases = new ArrayList<>();
    for (int i = 1; i < parts.length; i++) {
      aliases.add("t" + i);
      put(settings, "transforms.t" + i + ".", "type=" + parts[i]);
    }
    settings.put(Keys.TRANSFORMS, String.join(",", aliases));
    return settings;
  }

  private static void put(Map<String, String> settings, String prefix, String pairs) {
    for (String pair : pairs.split(" +", -1)) {
      String[] entry = pair.split("=", 2);
      if (entry[0].startsWith("p.")) {
        settings.put(prefix + "predicate", "p");
        settings.put("predicates." + entry[0], entry[1]);
      } else {
        settings.put(prefix + entry[0], entry[1]);
      }
    }
  }

  static List<Finding> refusals(Map<String, String> connector) {
    return SettingRules.of(new ConnectorSettings(connector), false).stream()
        .filter(finding -> finding.severity() == Finding.Severity.REFUSAL)
        .toList();
  }
}
