package com.babelqueue.connect.broker.questions;

import com.babelqueue.connect.config.JsonMappers;
import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.UncheckedIOException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyNamingStrategies;

/** The JSON form of the answers to a {@link CheckKey}. Stateless. */
public final class AnswerJson {
  private static final ObjectMapper JSON =
      JsonMappers.mapper()
          .changeDefaultVisibility(visible -> visible.withIsGetterVisibility(Visibility.NONE))
          .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
          .changeDefaultPropertyInclusion(
              included -> included.withValueInclusion(JsonInclude.Include.NON_NULL))
          .build();

  private AnswerJson() {}

  public static JsonNode of(Object answer) {
    return JSON.valueToTree(answer);
  }

  static <T> T read(String json, Class<T> type) {
    try {
      return JSON.readValue(json, type);
    } catch (JacksonException e) {
      throw new UncheckedIOException(
          "The plugin's answer is malformed; use the command line of the plugin's release",
          JsonMappers.responseFailure(e));
    }
  }
}
