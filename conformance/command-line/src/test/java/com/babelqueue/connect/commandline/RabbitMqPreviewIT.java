package com.babelqueue.connect.commandline;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

@SystemTest
class RabbitMqPreviewIT extends PreviewContract {
  private RabbitMqTestBroker broker;

  @Override
  TestBroker startBroker() {
    broker = RabbitMqTestBroker.start();
    return broker;
  }

  @Test
  @Override
  @SuppressWarnings("JUnitMethodInvoked") // The inherited test, behind an assumption.
  void aMessageWithoutARecordMeetsTheFateThatThePreviewShows() throws Exception {
    assumeTrue(broker.isRabbitMq(), "the stand-in has no quorum queues");
    super.aMessageWithoutARecordMeetsTheFateThatThePreviewShows();
  }

  @Test
  void onAStreamAMessageMeetsTheFateThatThePreviewShows() throws Exception {
    assumeTrue(broker.isRabbitMq(), "the stand-in has no streams");
    for (String stream : List.of("large", "huge", "bad")) {
      broker.createQueue(stream, Map.of("x-queue-type", "stream"));
    }
    assertFatesOnStreams(Map.of("rabbitmq.stream.offset", "first"), "large", "huge", "bad");
  }
}
