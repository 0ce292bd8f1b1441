package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.WorkerSettings;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;
import org.junit.jupiter.api.Test;

/**
 * A worker with {@code exactly.once.source.support}, which is switched on for a whole cluster,
 * whoever needs it. What it does is the same for all sources.
 */
@SystemTest
class RedisExactlyOnceWorkerIT {
  /** CONNECT-15: it says nothing of dropped records until it has written another. */
  @Test
  void moreDroppedRecordsInARowThanMayBeInFlightDoNotStopTheTask() {
    try (ConnectFixture<RedisTestBroker> fixture =
        ConnectFixture.start(RedisTestBroker.start(), WorkerSettings::withExactlyOnce)) {
      fixture.broker().send("dropped", Envelopes.range(0, 1_000));

      fixture.connectSource(
          "dropped",
          "max.in.flight.messages",
          "100",
          "transforms",
          "drop",
          "transforms.drop.type",
          "org.apache.kafka.connect.transforms.Filter");

      fixture.awaitEmpty("dropped");
    }
  }
}
