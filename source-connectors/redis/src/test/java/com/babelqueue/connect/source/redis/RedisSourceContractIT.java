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
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import org.junit.jupiter.api.Tag;

/** The promises of every source, with a real Redis server. */
@Tag("reference")
class RedisSourceContractIT extends SourceContract {
  @Override
  protected TestBroker startBroker() {
    return RedisTestBroker.start();
  }

  @Override
  protected boolean numbersMessages() {
    return false;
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

  /** A key of another type. */
  @Override
  protected UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception {
    ((RedisTestBroker) at).client().set(name, "text");
    return new UnfitQueue("redis.queues");
  }
}
