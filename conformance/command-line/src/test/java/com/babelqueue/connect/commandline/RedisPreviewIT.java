package com.babelqueue.connect.commandline;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;

@SystemTest
class RedisPreviewIT extends PreviewContract {
  @Override
  TestBroker startBroker() {
    return RedisTestBroker.start();
  }

  /** A list's element has its properties in a frame, which holds only text. */
  @Override
  boolean deliversBinaryIds() {
    return false;
  }
}
