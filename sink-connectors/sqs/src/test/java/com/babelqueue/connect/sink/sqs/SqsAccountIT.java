package com.babelqueue.connect.sink.sqs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.ConnectFixture;
import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.Stage;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.PluginJar;
import com.babelqueue.connect.testbroker.sqs.SqsAccount;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Messages of 1 MiB, with connectors that reach an account directly: moto's, or the one that {@code
 * conformance/cloud/run} was given.
 */
@SystemTest
class SqsAccountIT {
  private static final int MIB = 1024 * 1024;
  private static final String RAISED = Integer.toString(2 * MIB);

  private static SqsAccount account;
  private static ConnectFixture<SqsTestBroker> fixture;

  @BeforeAll
  static void start() {
    account = SqsAccount.requestedOrMoto();
    fixture =
        ConnectFixture.start(
            SqsTestBroker.of(account),
            worker -> worker.withPlugin(PluginJar.of("source-connectors/sqs")));
  }

  @AfterAll
  static void stop() {
    if (fixture != null) {
      fixture.close();
    }
  }

  @Test
  void byDefaultTheLogNamesTheSettingsToRaiseAndOtherMessagesArrive() {
    fixture.broker().createQueue("default");
    fixture.broker().send("default", List.of(padded(MIB)));
    fixture.broker().send("default", List.of(Envelopes.of(2)));

    try (LogCapture log = LogCapture.of("bytes, more than max.record.bytes")) {
      fixture.rest().put("default", source("default", "default"));
      Await.until("it is logged", ConnectFixture.LIMIT, () -> !log.lines().isEmpty());
      assertThat(log.lines().getFirst())
          .contains("WARN", "producer.override.max.request.size", "max.message.bytes");
    }

    assertThat(Envelopes.number(fixture.records("default", 1).getFirst())).isEqualTo(2);
    fixture.rest().delete("default");
  }

  /** The sink adds the envelope's attributes, which count against the limit. */
  @Test
  void withTheseSettingsTheyGoThroughKafkaOntoAnotherQueue() {
    SqsTestBroker broker = fixture.broker();
    broker.createQueue("in");
    broker.createQueue("out");
    fixture.kafka().createTopic("large", 1, Map.of("max.message.bytes", RAISED));
    List<String> bodies = List.of(padded(MIB - 400), padded(MIB - 401), Envelopes.of(2));
    broker.send("in", List.of(padded(MIB)));
    bodies.forEach(body -> broker.send("in", List.of(body)));
    Map<String, String> source = source("in", "large");
    source.put("max.record.bytes", RAISED);
    source.put("producer.override.max.request.size", RAISED);
    Map<String, String> sink =
        Stage.envelopeSinkSettings(
            "large", 200, broker.sink(account.realName("out"), broker.address()));
    sink.putAll(account.directConnection());
    sink.put("errors.tolerance", "all");
    sink.put("errors.deadletterqueue.topic.name", "large.dlq");
    sink.put("producer.override.max.request.size", RAISED);
    fixture.kafka().createTopic("large.dlq", 1, Map.of("max.message.bytes", RAISED));

    fixture.rest().put("in", source);
    fixture.rest().put("out", sink);

    assertThat(fixture.records("large", 4))
        .extracting(record -> record.value().length)
        .contains(MIB);
    assertThat(broker.take("out", 3, ConnectFixture.LIMIT))
        .extracting(NativeMessage::text)
        .containsExactlyInAnyOrderElementsOf(bodies);
    assertThat(fixture.records("large.dlq", 1).getFirst().value()).hasSize(MIB);
    fixture.awaitEmpty("in");
    fixture.rest().delete("in");
    fixture.rest().delete("out");
  }

  private static Map<String, String> source(String queue, String topic) {
    Map<String, String> settings =
        ConnectFixture.sourceSettings(fixture.broker(), account.realName(queue), topic);
    settings.putAll(account.directConnection());
    return settings;
  }

  private static String padded(int bytes) {
    return Envelopes.of(1) + " ".repeat(bytes - Envelopes.of(1).getBytes(UTF_8).length);
  }
}
