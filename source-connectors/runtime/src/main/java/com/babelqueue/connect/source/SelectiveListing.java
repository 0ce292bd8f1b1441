package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.metrics.SkipReason;
import java.util.Collection;
import java.util.function.BiConsumer;

/** A queue listing that skips some of the matching queues, and reports why. */
public interface SelectiveListing extends QueueListing {

  @Override
  default Collection<String> list(SourceConfig config, String pattern) throws BrokerException {
    return list(config, pattern, (queue, reason) -> {});
  }

  @Override
  Collection<String> list(
      SourceConfig config, String pattern, BiConsumer<String, SkipReason> skipped)
      throws BrokerException;
}
