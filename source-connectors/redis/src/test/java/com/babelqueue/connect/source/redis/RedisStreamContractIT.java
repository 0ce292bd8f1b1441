package com.babelqueue.connect.source.redis;

import static com.babelqueue.connect.contract.Capability.CHAOS;
import static com.babelqueue.connect.contract.Capability.COMPETING_CONSUMERS;
import static com.babelqueue.connect.contract.Capability.EXACTLY_ONCE;
import static com.babelqueue.connect.contract.Capability.FAULT_RECOVERY;
import static com.babelqueue.connect.contract.Capability.HEADERS;
import static com.babelqueue.connect.contract.Capability.LOCKS;
import static com.babelqueue.connect.contract.Capability.TAKEOVER;
import static com.babelqueue.connect.contract.Capability.VERSION_GATE;
import static com.babelqueue.connect.contract.Capability.WILDCARDS;

import com.babelqueue.connect.contract.Capabilities;
import com.babelqueue.connect.contract.SourceContract;
import com.babelqueue.connect.contract.UnfitQueue;
import com.babelqueue.connect.contract.Variant;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;
import java.util.Map;

/** The promises of every source, with streams of a real Redis server. */
@Variant
class RedisStreamContractIT extends SourceContract {
  @Override
  protected TestBroker startBroker() {
    return RedisStreamBroker.start();
  }

  @Override
  protected boolean missesAnOutageWhileIdle() {
    return true;
  }

  @Override
  protected Capabilities capabilities() {
    return Capabilities.of(
            FAULT_RECOVERY, CHAOS, TAKEOVER, HEADERS, EXACTLY_ONCE, COMPETING_CONSUMERS, WILDCARDS)
        .without(LOCKS, "a message stays with its task")
        .without(VERSION_GATE, "the binding has no version header");
  }

  @Override
  protected Map<String, String> listing(TestBroker from) {
    return ((RedisStreamBroker) from).settings();
  }

  /** A key of another type. */
  @Override
  protected UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception {
    ((RedisStreamBroker) at).redis().client().set(name, "text");
    return new UnfitQueue("redis.queues");
  }
}
