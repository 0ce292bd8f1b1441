package com.babelqueue.connect.source.artemis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.activemq.artemis.api.core.Message.BYTES_TYPE;
import static org.apache.activemq.artemis.api.core.Message.DEFAULT_TYPE;
import static org.apache.activemq.artemis.api.core.Message.TEXT_TYPE;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import com.babelqueue.connect.testbroker.artemis.EncodedMessage;
import jakarta.jms.MapMessage;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

/** Bodies that the broker or the JMS client would convert, with the plugin jar in a worker. */
@SystemTest
class ArtemisConversionIT {

  private static final int SIZE = 300_000;

  @Test
  void whatTheBrokerTruncatesOrReplacesStaysOnItsQueueAndTheRestArrivesWhole() throws Exception {
    byte[] incompressible = new byte[SIZE];
    new Random(1).nextBytes(incompressible);
    String text = "x".repeat(SIZE);
    ArtemisTestBroker broker = ArtemisTestBroker.startEmbedded();
    try (ConnectFixture<ArtemisTestBroker> fixture = ConnectFixture.start(broker)) {
      broker.createQueue("core");
      broker.sendWithCore("core", BYTES_TYPE, body -> body.writeBytes(text.getBytes(UTF_8)));
      broker.sendWithCore("core", DEFAULT_TYPE, body -> body.writeBytes("raw".getBytes(UTF_8)));
      broker.sendWithCore("core", BYTES_TYPE, body -> body.writeBytes(incompressible));
      broker.sendWithCore(
          "core", TEXT_TYPE, body -> body.writeNullableSimpleString(SimpleString.of(text)));
      broker.send("core", List.of("behind"));

      fixture.connectSource("core", "poison.policy", "forward");

      List<ConsumerRecord<byte[], byte[]>> records = fixture.records("core", 3);
      assertThat(records).map(record -> record.value().length).containsExactly(SIZE, SIZE, 6);
      assertThat(records.get(0).value()).isEqualTo(incompressible);
      assertThat(records.get(1).value()).isEqualTo(text.getBytes(UTF_8));
      Await.until("two stay", ConnectFixture.LIMIT, () -> broker.unsettled("core") == 2);
    }
  }

  @Test
  void bytesArriveOnceAndUnchangedWhateverTheirContentTypeSays() throws Exception {
    Map<String, String> bodies =
        new TreeMap<>(
            Map.of(
                "application/json", "1f8b0800000000000003abae050043bfa6a302000000",
                "application/xml", "3c613e636166e93c2f613e",
                "text/plain; charset=iso-8859-1", "636166e9",
                "text/plain; charset=utf-16", "fffe630061006600e900"));
    ArtemisTestBroker broker = ArtemisTestBroker.startEmbedded();
    try (ConnectFixture<ArtemisTestBroker> fixture = ConnectFixture.start(broker);
        TopicReader reader = fixture.kafka().reader("typed")) {
      broker.createQueue("typed");
      for (Map.Entry<String, String> body : bodies.entrySet()) {
        broker.send(
            "typed",
            EncodedMessage.of(
                EncodedMessage.content(body.getKey(), "identity"),
                EncodedMessage.data(HexFormat.of().parseHex(body.getValue()))));
      }
      MapMessage map = broker.session().createMapMessage();
      map.setLong("count", 7);
      broker.send("typed", map);

      fixture.connectSource("typed", "poison.policy", "forward", "reconnect.backoff.max.ms", "500");
      fixture.awaitEmpty("typed");

      List<ConsumerRecord<byte[], byte[]>> records = reader.readToEnd(ConnectFixture.LIMIT);
      assertThat(records)
          .map(record -> HexFormat.of().formatHex(record.value()))
          .hasSize(5)
          .startsWith(bodies.values().toArray(String[]::new));
      assertThat(records.get(4).value()).asString(UTF_8).isEqualTo("{\"count\":7}");
      assertThat(records.get(4).headers().lastHeader("artemis.body.type").value())
          .asString(UTF_8)
          .isEqualTo("map");
    }
  }
}
