package com.babelqueue.connect.sink.errors;

import com.babelqueue.connect.broker.kafka.RetryTopic;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.config.TopicTemplate;
import com.babelqueue.connect.sink.SinkConfig;
import java.util.Collection;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the connector's own retry and dead-letter topics among those that {@code topics.regex}
 * matches. Consuming those topics would make failed records loop endlessly. Immutable.
 */
public final class OwnTopics {
  /**
   * A placeholder for the work topic in a dead-letter topic's name. No real name can contain it.
   */
  private static final String MARK = "\0";

  /**
   * The compiled {@code topics.regex}; null if it is not set or invalid, or the connector itself
   * writes nothing.
   */
  private final @Nullable Pattern read;

  private final TopicTemplate deadLetters;

  public OwnTopics(SinkConfig config) {
    String regex = ConnectorSettings.of(config).text(Keys.TOPICS_REGEX);
    boolean writes = config.kafka().isPresent() && !ErrantRecords.decodes(config);
    this.read = regex.isBlank() || !writes ? null : pattern(regex);
    this.deadLetters = config.deadLetterTopic();
  }

  private static @Nullable Pattern pattern(String regex) {
    try {
      return Pattern.compile(regex);
    } catch (PatternSyntaxException e) {
      // Connect itself refuses the invalid pattern, if validation gets that far.
      return null;
    }
  }

  /** Whether a consumed topic is the retry or dead-letter topic of another consumed topic. */
  public boolean hold(String topic) {
    return read != null
        && (isRead(RetryTopic.parse(topic).map(RetryTopic::workTopic))
            || isRead(workTopicOfDeadLetters(topic)));
  }

  private boolean isRead(Optional<String> workTopic) {
    return read != null && workTopic.filter(name -> read.matcher(name).matches()).isPresent();
  }

  private Optional<String> workTopicOfDeadLetters(String topic) {
    String name = deadLetters.render(MARK);
    int mark = name.indexOf(MARK);
    int suffixLength = name.length() - name.lastIndexOf(MARK) - 1;
    if (mark < 0 || topic.length() <= mark + suffixLength) {
      return Optional.empty();
    }
    String work = topic.substring(mark, topic.length() - suffixLength);
    return deadLetters.render(work).equals(topic) ? Optional.of(work) : Optional.empty();
  }

  /**
   * Returns one of the connector's own retry or dead-letter topics that {@code topics.regex} also
   * matches.
   *
   * @param topics the cluster's topics
   * @return empty if {@code topics.regex} matches no retry or dead-letter topic of a consumed topic
   */
  public Optional<String> example(Collection<String> topics) {
    return read == null
        ? Optional.empty()
        : topics.stream()
            .filter(topic -> read.matcher(topic).matches())
            .flatMap(topic -> Stream.of(deadLetters.render(topic), new RetryTopic(topic, 1).name()))
            .filter(own -> read.matcher(own).matches())
            .findFirst();
  }

  /** Returns a sample topic name that the pattern is likely to match. */
  public static String sample(String regex) {
    return regex
        .replaceAll("\\|[^)]*", "")
        .replaceAll("(\\\\[wdSD]|\\[[^]]*]|(?<!\\\\)\\.)([*+?]|\\{[^}]*})?", "1")
        .replaceAll("\\(\\?[:=!<]+|[\\\\()^$?*+]", "");
  }
}
