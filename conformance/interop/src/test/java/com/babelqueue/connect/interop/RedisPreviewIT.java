package com.babelqueue.connect.interop;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.redis.RedisTestBroker;

@SystemTest
class RedisPreviewIT extends PreviewContract {
  @Override
  TestBroker startBroker() {
    return RedisTestBroker.start();
  }
}
