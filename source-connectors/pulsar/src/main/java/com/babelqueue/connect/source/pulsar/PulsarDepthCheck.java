package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.pulsar.PulsarTopic;
import com.babelqueue.connect.broker.pulsar.TopicStats;
import com.babelqueue.connect.source.DepthCheck;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the subscription's backlog in each topic. Not thread-safe. */
record PulsarDepthCheck(TopicStats stats, List<String> topics, String subscription)
    implements DepthCheck {
  @Override
  public Map<String, Long> run() throws BrokerException {
    Map<String, Long> depths = new HashMap<>();
    for (String topic : topics) {
      stats
          .backlog(new PulsarTopic(topic), subscription)
          .ifPresent(depth -> depths.put(topic, depth));
    }
    return depths;
  }

  @Override
  public void close() {
    stats.close();
  }
}
