package com.babelqueue.connect.broker.pulsar.internal;

import java.util.List;
import java.util.function.Predicate;
import org.apache.pulsar.common.api.proto.CommandWatchTopicList;
import org.apache.pulsar.common.api.proto.CommandWatchTopicListSuccess;
import org.apache.pulsar.common.api.proto.CommandWatchTopicUpdate;
import org.apache.pulsar.common.naming.TopicName;

/**
 * Lets the broker push new topics although the source skips some matches. A broker watches only
 * short patterns, and the client's pattern with its exclusions is too long, which would leave only
 * polling. So the broker gets the user's pattern, and its responses lose the skipped topics here.
 *
 * @param pattern the user's pattern, with scheme and namespace
 * @param isSkipped tests a topic's full name without its partition; called by the client's I/O
 *     threads
 */
public record TopicWatch(String pattern, Predicate<String> isSkipped) {

  void widen(CommandWatchTopicList request) {
    request.setTopicsPattern(pattern);
  }

  void narrow(CommandWatchTopicListSuccess response) {
    List<String> read = read(response.getTopicsList());
    response.clearTopic().addAllTopics(read);
  }

  void narrow(CommandWatchTopicUpdate update) {
    List<String> read = read(update.getNewTopicsList());
    update.clearNewTopics().addAllNewTopics(read);
  }

  private List<String> read(List<String> topics) {
    return topics.stream()
        .filter(topic -> !isSkipped.test(TopicName.get(topic).getPartitionedTopicName()))
        .toList();
  }
}
