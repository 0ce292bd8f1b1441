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
              "How Connect data, such as from Avro, is written as JSON in values and keys. "
                  + "connect gives timestamps, dates and times as numbers, and a union as an "
                  + "object with a field per branch. plain gives ISO 8601 text and the union's "
                  + "value, and restores the JSON that the transform ParseJson read. See "
                  + "docs/messages.md.");
}
