package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.pulsar.PulsarTopic;
import com.babelqueue.connect.broker.pulsar.TopicStats;
import com.babelqueue.connect.source.DepthCheck;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the subscription's backlog and consumers in each topic. Not thread-safe. */
record PulsarDepthCheck(
    TopicStats stats, List<String> topics, String subscription, Map<String, Integer> consumers)
    implements DepthCheck {
  @Override
  public Map<String, Long> run() throws BrokerException {
    Map<String, Long> depths = new HashMap<>();
    consumers.clear();
    for (String topic : topics) {
      stats
          .load(new PulsarTopic(topic), subscription)
          .ifPresent(load -> {
            depths.put(topic, load.backlog());
            if (load.consumers() != null) {
              consumers.put(topic, load.consumers());
            }
          });
    }
    return depths;
  }

  @Override
  public void close() {
    stats.close();
  }
}
