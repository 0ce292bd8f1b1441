package com.babelqueue.connect.sink.mapping;

import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.TransformChain;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.settings.TemplateVariables;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * Renders the templates of ids, properties and headers, keeping {@code
 * ${topic}-${partition}-${offset}} unique when transforms merge topics (SINK-7). If a template has
 * {@code ${offset}}, its {@code ${topic}} is the name before the transforms. The transformed name
 * is kept where it is unambiguous, since consumers have already stored ids that contain that name.
 * Immutable.
 */
final class PositionTemplates {
  /**
   * The entries of {@code topics}, except return topics; empty with {@code topics.regex}, which may
   * match any topic.
   */
  private final List<String> workTopics;

  /**
   * Maps a topic name to the work topics whose records can have that name, before or after the
   * transforms.
   */
  private final Map<String, Set<String>> topicsByName = new HashMap<>();

  PositionTemplates(SinkConfig config) {
    workTopics =
        config.topics().stream().filter(topic -> !topic.contains(ReturnAddress.INFIX)).toList();
    TransformChain transforms = ConnectorSettings.of(config).transforms();
    for (String topic : workTopics) {
      topicsByName.computeIfAbsent(topic, name -> new HashSet<>()).add(topic);
      for (String routed : renames(transforms, topic)) {
        topicsByName.computeIfAbsent(routed, name -> new HashSet<>()).add(topic);
      }
    }
  }

  private static List<String> renames(TransformChain transforms, String topic) {
    try {
      return transforms.renamesOf(topic);
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      // A router's replacement is invalid. Connect reports that when a record reaches the router.
      return List.of();
    }
  }

  /** Renders a template, or returns null if a variable has no value. */
  @Nullable String render(
      NameTemplate template, SinkRecord record, UnaryOperator<String> variables) {
    if (!template.takes(TemplateVariables.OFFSET) || isUnambiguous(record)) {
      return template.render(variables);
    }
    return template.render(name ->
        name.equals(TemplateVariables.TOPIC) ? record.originalTopic() : variables.apply(name));
  }

  private boolean isUnambiguous(SinkRecord record) {
    return workTopics.size() == 1
        ? workTopics.contains(record.originalTopic())
        : Set.of(record.originalTopic()).equals(topicsByName.get(record.topic()));
  }
}
