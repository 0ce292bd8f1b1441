package com.babelqueue.connect.sink.pulsar;

import com.babelqueue.connect.contract.GoldenFile;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.KafkaServer;
import java.util.List;
import java.util.Map;
import org.apache.pulsar.client.api.Message;
import org.junit.jupiter.api.Test;

/** What Pulsar deduplicates the messages of release 1.0.0 by. */
@SystemTest
class PulsarSinkGoldenTest extends SenderFixture {
  @Test
  void producerNameAndSequenceIdAreUnchanged() throws Exception {
    try (KafkaServer kafka = KafkaServer.start()) {
      kafka.createTopic("orders", 1, Map.of());
      String topicId =
          kafka
              .admin()
              .describeTopics(List.of("orders"))
              .allTopicNames()
              .get()
              .get("orders")
              .topicId()
              .toString();
      open(
          Map.of(
              "delivery.guarantee",
              "exactly-once",
              "kafka.bootstrap.servers",
              kafka.bootstrapServers()));

      deliver(probe(1).at("orders", 7));

      Message<byte[]> message = takeOne();
      GoldenFile golden = GoldenFile.of("pulsar-sink");
      golden.assertUnchanged(
          "producer name", message.getProducerName().replace(topicId, "<topic id>"));
      golden.assertUnchanged("sequence id at offset 7", message.getSequenceId());
    }
  }
}
