package com.babelqueue.connect.source.artemis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.activemq.artemis.api.core.Message.BYTES_TYPE;
import static org.apache.activemq.artemis.api.core.Message.DEFAULT_TYPE;
import static org.apache.activemq.artemis.api.core.Message.TEXT_TYPE;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.testbroker.artemis.ArtemisTestBroker;
import java.util.List;
import java.util.Random;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

/** Messages of Core clients, which the broker converts to AMQP, with the plugin jar in a worker. */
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
}
