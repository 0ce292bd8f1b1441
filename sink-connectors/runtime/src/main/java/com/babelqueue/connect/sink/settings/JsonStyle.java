package com.babelqueue.connect.sink.settings;

import com.babelqueue.connect.config.Setting;

/** How a sink writes Connect data as JSON, in values and keys. */
public enum JsonStyle {
  CONNECT,
  PLAIN;

  public static final Setting<JsonStyle> SETTING =
      Setting.oneOf("json.style", CONNECT)
          .medium(
              "JSON style",
              "How structured keys and values, such as Avro records, are written as JSON."
                  + " connect writes timestamps, dates and times as numbers, and a union as an"
                  + " object with a field per branch. plain writes ISO 8601 text instead, and"
                  + " only the union's value. See docs/messages.md.");
}
