package com.babelqueue.connect.commandline;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.redis.RedisStreamBroker;
import org.junit.jupiter.api.Test;

@SystemTest
class RedisStreamPreviewIT extends PreviewContract {
  @Override
  TestBroker startBroker() {
    return RedisStreamBroker.start();
  }

  @Override
  Object signature() {
    return "text";
  }

  @Test
  void withExactlyOnceARefusedMessageMeetsTheFateThatThePreviewShows() throws Exception {
    assertFatesWithExactlyOnce();
  }
}
