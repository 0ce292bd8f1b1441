package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.receivers.FlowContract;
import com.babelqueue.connect.receivers.FlowKind;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import redis.clients.jedis.Protocol.Command;

@SystemTest
class RedisFlowContractTest extends FlowContract {
  @Override
  protected List<FlowKind> kinds() {
    RedisTestBroker lists = RedisTestBroker.start();
    RedisStreamBroker streams = RedisStreamBroker.start();
    return List.of(
        new FlowKind("list", lists).purgedBy(queue -> lists.client().del(queue)),
        new FlowKind("stream", streams)
            .purgedBy(queue -> streams.redis().client().xtrim(queue, 0, false))
            .resetBy(queue ->
                streams.redis().run(Command.XGROUP, "SETID", queue, RedisStreamBroker.GROUP, "0")));
  }

  @Override
  protected Receiver receiver(Map<String, String> settings) {
    RedisSourceConfig config = new RedisSourceConfig(settings);
    return config.readsStreams()
        ? new StreamReceiver(config, Clock.systemUTC())
        : new ListReceiver(config, Clock.systemUTC());
  }
}
