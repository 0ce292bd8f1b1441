package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.broker.settings.ValueCheck;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/** Fills in list names with variables such as {@code ${queue}}. Stateless. */
final class ListTemplate {
  static final String QUEUE = "${queue}";
  static final String CONNECTOR = "${connector}";
  static final String READER = "${reader}";

  static final ConfigDef.Validator VALIDATOR =
      ValueCheck.ofText(
          "the name of a list with " + QUEUE + ", " + CONNECTOR + " and " + READER,
          ListTemplate::check);

  private ListTemplate() {}

  static String fill(String template, String queue, String connector, int reader) {
    return template
        .replace(CONNECTOR, connector)
        .replace(READER, Integer.toString(reader))
        .replace(QUEUE, queue);
  }

  /** Refuses a blank template and unknown variables. */
  private static void check(String name, String template) {
    if (template.isBlank() || fill(template, "", "", 0).contains("${")) {
      throw new ConfigException(name, template, "must be " + VALIDATOR);
    }
  }
}
