package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.config.TopicTemplate;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A topic that holds failed records for one retry delay (tier), named {@code <topic>.retry.<n>}
 * (TIER-2).
 *
 * @param workTopic the topic that the sink consumes, to which the records return
 * @param tier counted from 1
 */
public record RetryTopic(String workTopic, int tier) {
  private static final String INFIX = ".retry.";

  /** The default suffix of a work topic's dead-letter topic (DLQ-1). */
  private static final String DEAD_LETTER_SUFFIX = ".dlq";

  /**
   * The maximum digits of a tier number; a longer number belongs to another naming scheme (TIER-3).
   */
  private static final int MAX_DIGITS = 3;

  public RetryTopic {
    if (workTopic.isEmpty() || tier < 1) {
      throw new IllegalArgumentException(
          "internal error: a retry topic needs a non-empty work topic and a tier of at least 1");
    }
  }

  public String name() {
    return workTopic + INFIX + tier;
  }

  /** Parses a topic name; empty if it is not that of a retry topic. */
  public static Optional<RetryTopic> parse(String topic) {
    int infix = topic.lastIndexOf(INFIX);
    if (infix <= 0) {
      return Optional.empty();
    }
    String number = topic.substring(infix + INFIX.length());
    boolean plain =
        !number.isEmpty()
            && number.length() <= MAX_DIGITS
            && number.charAt(0) != '0'
            && number.chars().allMatch(c -> c >= '0' && c <= '9');
    return plain
        ? Optional.of(new RetryTopic(topic.substring(0, infix), Integer.parseInt(number)))
        : Optional.empty();
  }

  /**
   * Whether a name is that of a retry topic or a default dead-letter topic. No record may be
   * re-injected into such a topic (REI-9).
   */
  public static boolean isParked(String topic) {
    return parse(topic).isPresent() || workTopicOfDeadLetters(topic).isPresent();
  }

  /**
   * Returns the work topic of a retry, dead-letter or return topic; any other name is unchanged.
   */
  public static String workTopicOf(String topic) {
    return parse(topic)
        .map(RetryTopic::workTopic)
        .or(() -> workTopicOfDeadLetters(topic))
        .orElseGet(() -> ReturnAddress.workTopicOf(topic));
  }

  public static String deadLetterTopic(String workTopic) {
    return workTopic + DEAD_LETTER_SUFFIX;
  }

  /** Returns the topic that {@code init} chooses for the dead letters that Connect writes. */
  public static String connectDeadLetterTopic(String workTopic) {
    return deadLetterTopic(workTopic + ".sink");
  }

  /**
   * Returns the topic of a sink's dead letter, which is that of its work topic. If that is the
   * consumed topic, where the record would loop, or has an illegal name, it is the consumed
   * topic's.
   *
   * @param template renders {@code dead.letter.topic} for a topic
   */
  public static String deadLetterTopicOfSink(
      UnaryOperator<String> template, String workTopic, String consumed) {
    String ofWork = template.apply(workTopic);
    String ofConsumed = template.apply(consumed);
    // Both are illegal if the template has a config provider's placeholder.
    boolean onlyFallbackIsLegal =
        !TopicTemplate.isLegal(ofWork) && TopicTemplate.isLegal(ofConsumed);
    return ofWork.equals(consumed) || onlyFallbackIsLegal ? ofConsumed : ofWork;
  }

  /** The work topic of a dead-letter topic with the default name; empty for any other name. */
  public static Optional<String> workTopicOfDeadLetters(String topic) {
    return topic.endsWith(DEAD_LETTER_SUFFIX) && topic.length() > DEAD_LETTER_SUFFIX.length()
        ? Optional.of(topic.substring(0, topic.length() - DEAD_LETTER_SUFFIX.length()))
        : Optional.empty();
  }
}
