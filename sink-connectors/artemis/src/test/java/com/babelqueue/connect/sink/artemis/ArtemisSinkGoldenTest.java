package com.babelqueue.connect.sink.artemis;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.GoldenFile;
import com.babelqueue.connect.harness.KafkaServer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What Artemis deduplicates the messages of release 1.0.0 by. */
class ArtemisSinkGoldenTest extends SenderFixture {
  @Test
  void duplicateIdIsUnchanged() throws Exception {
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
              "effectively-once",
              "kafka.bootstrap.servers",
              kafka.bootstrapServers()));

      deliver(probe(Envelopes.of(1)).at("orders", 7));

      String id = (String) take().headers().get("_AMQ_DUPL_ID");
      GoldenFile.of("artemis-sink")
          .assertUnchanged("_AMQ_DUPL_ID at offset 7", id.replace(topicId, "<topic id>"));
    }
  }
}
