package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.metrics.SkipReason;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.config.WildcardPattern;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.apache.kafka.common.config.ConfigDef.Range;

/**
 * Lists a broker's queues, so that a source can take them by pattern (SOURCE-11). There is one for
 * each broker whose client can. Called by one thread at a time, which is interrupted when nobody
 * waits for the answer any more.
 */
public interface QueueListing {
  /** How often queues are looked for; belongs to the section in which they are named. */
  Setting<Duration> REFRESH =
      Setting.number("queues.refresh.ms", 20_000, Range.atLeast(100))
          .as(Duration::ofMillis)
          .low(
              "Wildcard refresh interval",
              "How often, in ms, each task lists the queues that match a wildcard. A new queue is read"
                  + " once it was listed twice in a row; no task is restarted for it.");

  /** The key whose entries are queues or patterns. */
  String setting();

  /**
   * The queues whose names fit, without those in which a connector keeps messages of its own.
   *
   * @param config the connector's settings, in which an example stands for each pattern
   * @param pattern a name in which {@code *} stands for any text; the answer may hold others too
   * @throws BrokerException when the broker cannot be reached or may not be asked
   */
  Collection<String> list(SourceConfig config, String pattern) throws BrokerException;

  /**
   * The same, and says why it leaves a queue out; by default it does not. A connector's own queues
   * need no reason. {@link SkipReason#DEAD_LETTERS} must be a queue's only reason, since the user
   * may have such queues read.
   */
  default Collection<String> list(
      SourceConfig config, String pattern, BiConsumer<String, SkipReason> skipped)
      throws BrokerException {
    return list(config, pattern);
  }

  /**
   * Leaves out those that hold dead letters of other queues, where it takes a question for each to
   * know.
   *
   * @param found at least one
   * @throws BrokerException when the broker cannot be reached or may not be asked
   */
  default List<String> withoutDeadLetters(SourceConfig config, List<String> found)
      throws BrokerException {
    return found;
  }

  /** The same, and says why it leaves a queue out; by default always for its dead letters. */
  default List<String> withoutDeadLetters(
      SourceConfig config, List<String> found, BiConsumer<String, SkipReason> skipped)
      throws BrokerException {
    List<String> ordinary = withoutDeadLetters(config, found);
    Set<String> kept = Set.copyOf(ordinary);
    found.stream()
        .filter(queue -> !kept.contains(queue))
        .forEach(queue -> skipped.accept(queue, SkipReason.DEAD_LETTERS));
    return ordinary;
  }

  /** Adds to a survey what only people need to know about the matches; nothing by default. */
  default void explain(SourceConfig config, List<String> patterns, QueueSurvey survey) {}

  /**
   * Which queues a user means by a name or wildcard, in any spelling that the broker has for them.
   */
  default Predicate<String> matcher(String entry) {
    return new WildcardPattern(entry)::matches;
  }

  /** Whether queues without messages are listed too, so that one that is missing is gone. */
  default boolean showsEmptyQueues() {
    return true;
  }

  /**
   * Whether a missing queue is gone although {@link #showsEmptyQueues} denies it. The task drops
   * such a queue when it next reconnects for a new one, so that its end disturbs no other.
   */
  default boolean dropsMissingQueuesLater(SourceConfig config) {
    return false;
  }
}
