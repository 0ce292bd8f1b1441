package com.babelqueue.connect.commandline;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;

@SystemTest
class ArtemisPreviewIT extends PreviewContract {
  @Override
  TestBroker startBroker() {
    return ArtemisTestBroker.start();
  }
}
