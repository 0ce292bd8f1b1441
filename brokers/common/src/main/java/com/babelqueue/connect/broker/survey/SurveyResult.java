package com.babelqueue.connect.broker.survey;

import com.babelqueue.connect.broker.CheckKey;
import com.babelqueue.connect.broker.rules.ConnectorSettings;
import com.babelqueue.connect.broker.survey.QueueFacts.State;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigValue;

/**
 * The result of a {@link QueueSurvey}, as a plugin sends it to the command line.
 *
 * @param queues the queues' descriptions; the list may be truncated
 * @param queueCount the number of all queues that the connector uses
 * @param unseen the information that the broker did not reveal, and what is needed to read it
 */
public record SurveyResult(
    List<QueueFacts> queues, long queueCount, long skippedCount, List<String> unseen) {
  private static final ObjectMapper JSON =
      new ObjectMapper()
          .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
          .setDefaultPropertyInclusion(JsonInclude.Include.NON_NULL)
          // A newer plugin may send more fields and values.
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL);

  public Stream<QueueFacts> used() {
    return queues.stream().filter(queue -> queue.state != State.SKIPPED);
  }

  public ObjectNode json() {
    return JSON.valueToTree(this);
  }

  /**
   * Returns the validation entries for a command line's request. The 1.5.0 command line understands
   * only consumers and sessions.
   */
  public List<ConfigValue> answers(ConnectorSettings asked) {
    if (CheckKey.QUEUES.isAskedIn(asked.asMap())) {
      return List.of(CheckKey.QUEUES.answer(List.of(json().toString())));
    }
    if (!asked.isSource()) {
      return used().anyMatch(QueueFacts::needsSessions)
          ? List.of(CheckKey.SESSIONS.answer(List.of("true")))
          : List.of();
    }
    return used()
        .filter(queue -> queue.competitors() > 0)
        .map(queue -> CheckKey.CONSUMERS.answerOn(queue.name, String.valueOf(queue.competitors())))
        .toList();
  }

  /**
   * Extracts the survey result from a validation result.
   *
   * @param named the configured queues, which are listed if the plugin sent no survey result
   */
  public static SurveyResult in(List<ConfigValue> validation, List<String> named) {
    Optional<String> answer = CheckKey.QUEUES.firstLineIn(validation);
    String unseen =
        "queue details (needs a plugin of 1.6.0 or later, and validate.connection=true)";
    if (answer.isPresent()) {
      try {
        return JSON.readValue(answer.get(), SurveyResult.class);
      } catch (JsonProcessingException e) {
        unseen = "the queues (needs a command line as new as the plugin)";
      }
    }
    Map<String, QueueFacts> queues = new LinkedHashMap<>();
    named.forEach(name -> queues.put(name, new QueueFacts(name, null)));
    CheckKey.CONSUMERS
        .answersIn(validation)
        .forEach(
            (name, count) ->
                queues.computeIfAbsent(name, ignored -> new QueueFacts(name, null)).consumers =
                    Integer.valueOf(count));
    if (CheckKey.SESSIONS.answerIn(validation).isPresent()) {
      queues.values().forEach(queue -> queue.sessions = true);
    }
    return new SurveyResult(List.copyOf(queues.values()), queues.size(), 0, List.of(unseen));
  }
}
