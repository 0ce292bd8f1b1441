package com.babelqueue.connect.source.sqs;

import static com.babelqueue.connect.contract.Stage.LIMIT;
import static com.babelqueue.connect.harness.RecordText.header;
import static com.babelqueue.connect.harness.RecordText.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

/** SQS keeps the order of a message group, and of nothing else; so does the source. */
@SystemTest
class SqsSourceOrderIT {
  private static final String QUEUE = "groups.fifo";
  private static final String TOPIC = "groups";
  private static final int MESSAGES = 2_000;
  private static final int GROUPS = 100;
  private static final int IN_FLIGHT = 250;

  /** Longer than any stall of this machine, or messages would come twice without a fault. */
  private static final int VISIBILITY_SECONDS = 10;

  @Test
  void groupsKeepTheirOrderWhateverBreaksOnTheWay() throws Exception {
    try (SqsTestBroker broker = SqsTestBroker.start();
        TcpProxy proxy = TcpProxy.to(broker.address());
        Stage stage = Stage.start(PluginJar.underTest())) {
      broker.createQueue(QUEUE, VISIBILITY_SECONDS);
      stage.createTopic(TOPIC);
      CompletableFuture<Void> sending =
          CompletableFuture.runAsync(() ->
              broker.send(
                  QUEUE, Envelopes.range(0, MESSAGES), number -> "group-" + number % GROUPS));
      stage
          .rest()
          .put(
              TOPIC,
              ConnectFixture.sourceSettings(
                  broker,
                  QUEUE,
                  TOPIC,
                  "sqs.endpoint",
                  SqsTestBroker.endpoint(proxy.address()),
                  "kafka.key",
                  "group",
                  "max.in.flight.messages",
                  Integer.toString(IN_FLIGHT),
                  "reconnect.backoff.max.ms",
                  "1000"));
      List<Runnable> faults =
          List.of(
              () -> stage.rest().restart(TOPIC, true),
              () -> proxy.cutAfterBytes(5_000),
              () -> {
                stage.worker().kill();
                stage.worker().restart();
              },
              proxy::dropConnections,
              () -> stage.rest().restart(TOPIC, true));

      try (TopicReader reader = stage.kafka().reader(TOPIC)) {
        for (int done = 0; done < faults.size(); done++) {
          reader.read((done + 1) * MESSAGES / (faults.size() + 1), LIMIT);
          faults.get(done).run();
        }
        sending.join();
        Set<Integer> arrived = new HashSet<>();
        reader.readUntil(
            all -> {
              if (all.size() < MESSAGES) {
                return false;
              }
              all.forEach(record -> arrived.add(Envelopes.number(record)));
              return arrived.size() == MESSAGES;
            },
            LIMIT);
        Await.until("the queue is empty", LIMIT, () -> broker.unsettled(QUEUE) == 0);
        assertOrder(reader.readToEnd(LIMIT));
      }
    }
  }

  private static void assertOrder(List<ConsumerRecord<byte[], byte[]>> records) {
    // Only what breaks may leave duplicates: a task that stops settles or hands back all it has.
    assertThat(records).as("duplicates").hasSizeLessThanOrEqualTo(MESSAGES + 3 * IN_FLIGHT);
    Map<String, Integer> last = new HashMap<>();
    for (ConsumerRecord<byte[], byte[]> record : records) {
      if (header(record, "bq-attempts").equals("0")) {
        int number = Envelopes.number(record);
        assertThat(number)
            .as("group %s at offset %d", text(record.key()), record.offset())
            .isGreaterThan(last.getOrDefault(text(record.key()), -1));
        last.put(text(record.key()), number);
      }
    }
    // A fault may make redeliveries of all twenty messages of a group.
    assertThat(last).as("groups whose order was seen").hasSizeGreaterThan(GROUPS / 2);
  }
}
