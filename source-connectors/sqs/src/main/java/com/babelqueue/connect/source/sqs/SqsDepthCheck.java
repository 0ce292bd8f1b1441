package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.sqs.SqsClients;
import com.babelqueue.connect.broker.sqs.SqsQueue;
import com.babelqueue.connect.source.DepthCheck;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads each queue's approximate message count. Its client caches the queues' URLs and an assumed
 * role. Not thread-safe.
 */
final class SqsDepthCheck implements DepthCheck {
  /** Nobody waits for the counts, so they take few connections. */
  private static final int CALLS = 4;

  private final List<SqsQueue> queues;
  private final SqsClients clients;

  SqsDepthCheck(SqsSourceConfig config) throws BrokerException {
    queues = config.references();
    clients = config.open();
  }

  @Override
  public Map<String, Long> run() throws BrokerException {
    Map<String, Long> depths = new HashMap<>();
    EachQueue.ask(queues, CALLS, clients.queues()::depth)
        .answers()
        .forEach((queue, known) -> known.ifPresent(depth -> depths.put(queue.name(), depth)));
    return depths;
  }

  @Override
  public void close() {
    clients.close();
  }
}
