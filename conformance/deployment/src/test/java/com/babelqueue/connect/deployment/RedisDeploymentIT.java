package com.babelqueue.connect.deployment;

import com.babelqueue.connect.contract.DeploymentContract;
import com.babelqueue.connect.contract.QueueKind;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.util.List;

/** Lists and streams, on a server each, since a crash loses the writes of only one. */
class RedisDeploymentIT extends DeploymentContract {
  @Override
  protected List<QueueKind> startQueues(boolean exactlyOnce) throws Exception {
    RedisTestBroker.assumeServer();
    return List.of(
        new QueueKind("list", RedisTestBroker.start())
            .unnumbered()
            .missingOutagesWhileIdle()
            .sinksDeliver("exactly-once"),
        new QueueKind("stream", RedisStreamBroker.start())
            .missingOutagesWhileIdle()
            .sinksDeliver("exactly-once"));
  }
}
