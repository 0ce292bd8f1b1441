package com.babelqueue.connect.sink.settings;

import com.babelqueue.connect.broker.message.CarrierHeaders;
import com.babelqueue.connect.broker.settings.ValueCheck;
import com.babelqueue.connect.config.NameList;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.config.Setting;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * One entry of {@code headers.set}.
 *
 * @param text the template as it is written; empty removes the header
 */
public record HeaderTemplate(String name, String text, NameTemplate template) {

  public static final Setting<String> SETTING =
      Setting.text(
              "headers.set", "", ValueCheck.ofText("name=template, ...", HeaderTemplate::parse))
          .low(
              "Headers to set",
              "Headers to set on every message, as name=template separated by commas, such as"
                  + " tenant=${key.tenant},origin=${topic}. An entry replaces the record's header, unless a variable has no value. An empty template removes the header. See docs/headers.md.");

  public static List<HeaderTemplate> allOf(AbstractConfig config) {
    return parse(SETTING.key(), SETTING.of(config));
  }

  private static List<HeaderTemplate> parse(String key, @Nullable String text) {
    List<HeaderTemplate> entries = new ArrayList<>();
    if (text == null || text.isBlank()) {
      return entries;
    }
    for (String entry : NameList.split(text)) {
      int equals = entry.indexOf('=');
      String name = entry.substring(0, Math.max(0, equals)).strip();
      if (name.isEmpty() || name.contains("*") || name.contains("${")) {
        throw new ConfigException(
            key,
            entry,
            "must be name=template with a fixed name, such as tenant=${key.tenant}; write a comma in a value as \\,");
      }
      if (CarrierHeaders.isReserved(name) || CarrierHeaders.isCarrier(name)) {
        throw new ConfigException(
            key,
            entry,
            "names a header that the connectors rely on; to set a message property, use a setting such as message.type or message.delay.ms");
      }
      String template = entry.substring(equals + 1).strip();
      entries.add(
          new HeaderTemplate(
              name, template, NameTemplate.parse(key, template, TemplateVariables.ALL)));
    }
    return entries;
  }
}
