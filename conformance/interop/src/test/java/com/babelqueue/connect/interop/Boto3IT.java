package com.babelqueue.connect.interop;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.allbrokers.BridgeCluster;
import com.babelqueue.connect.allbrokers.BrokerAccess;
import com.babelqueue.connect.allbrokers.BrokerKind;
import com.babelqueue.connect.contract.SystemTest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A boto3 consumer gets the same from a boto3 producer with and without the bridge. */
@ExtendWith(BridgeCluster.Shared.class)
@SystemTest
class Boto3IT {
  private static final String PEER = "python/boto3_peer.py";

  @Test
  void theConsumerCannotTell(BridgeCluster cluster) {
    Python.require();
    BrokerAccess sqs = cluster.broker(BrokerKind.SQS);
    List.of("boto-direct.fifo", "boto-in.fifo", "boto-out.fifo").forEach(sqs::createQueue);
    Python.run(PEER, sqs.address(), "send", "boto-direct.fifo");
    Python.run(PEER, sqs.address(), "send", "boto-in.fifo");
    cluster.createTopics("boto");
    try {
      cluster.start(
          "from-boto",
          sqs.source("boto-in.fifo"),
          "message.format",
          "raw",
          "kafka.topic",
          "boto",
          "headers.metadata",
          "true");
      cluster.startSink(
          "to-boto",
          sqs,
          "boto",
          "boto-out.fifo",
          "message.format",
          "raw",
          "sqs.message.deduplication.id",
          "${header.sqs.deduplication.id}");

      List<String> direct = Python.run(PEER, sqs.address(), "receive", "boto-direct.fifo", "2");

      assertThat(direct).hasSize(2).first().asString().contains("Root=1-5759e988", "event-1");
      assertThat(Python.run(PEER, sqs.address(), "receive", "boto-out.fifo", "2"))
          .isEqualTo(direct);
    } finally {
      List.of("from-boto", "to-boto").forEach(cluster.rest()::delete);
    }
  }
}
