package com.babelqueue.connect.sink.redis;

import com.babelqueue.connect.contract.SinkContract;
import com.babelqueue.connect.contract.UnfitQueue;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import java.net.InetSocketAddress;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/** The promises of every sink, with a real Redis server. */
@Tag("reference")
class RedisSinkContractIT extends SinkContract {
  /** Small enough for a record of Kafka's default size to be too large. */
  private static final int MAX_ELEMENT_BYTES = 100_000;

  @Override
  protected TestBroker startBroker() {
    return RedisTestBroker.start();
  }

  @Override
  protected Map<String, String> sink(String queue, InetSocketAddress at) {
    Map<String, String> settings = super.sink(queue, at);
    settings.put("redis.max.element.bytes", Integer.toString(MAX_ELEMENT_BYTES));
    return settings;
  }

  @Override
  protected Map<String, String> forTombstones() {
    return Map.of("redis.frame.enabled", "true");
  }

  @Override
  protected Untakable untakable() {
    return Untakable.largerThan(MAX_ELEMENT_BYTES);
  }

  /** A key of another type. */
  @Override
  protected UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception {
    ((RedisTestBroker) at).client().set(name, "text");
    return new UnfitQueue("redis.queue");
  }
}
