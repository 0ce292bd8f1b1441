package com.babelqueue.connect.sink.servicebus;

import static com.babelqueue.connect.contract.PreviewProbe.record;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.Envelopes;
import com.babelqueue.connect.contract.PreviewProbe;
import com.babelqueue.connect.contract.PreviewProbe.Shown;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The session, partition key and message id that a record gets. */
class OutgoingFactoryTest {
  private static final String ENVELOPE = Envelopes.of(1);
  private static final String REPLAY = "bq-replay-bypass=1";

  @ParameterizedTest
  @ValueSource(strings = {"servicebus.session.id", "message.group"})
  void eachLongKeyHasASessionOfItsOwn(String setting) {
    PreviewProbe sink = sink(setting + "=${key}");

    assertThat(PreviewProbe.withLongKeys().map(record -> sink.show(record).get("group")))
        .doesNotContainNull()
        .doesNotHaveDuplicates();
  }

  @Test
  void eachLongKeyHasAPartitionKeyOfItsOwn() {
    PreviewProbe sink = sink("servicebus.partition.key=${key}");

    assertThat(
            PreviewProbe.withLongKeys().map(record -> sink.show(record).property("partition.key")))
        .doesNotContainNull()
        .doesNotHaveDuplicates();
  }

  @Test
  void eachReplayOfAnEnvelopeHasItsOwnMessageId() {
    Object replay = id(2, REPLAY);

    assertThat(replay).isNotNull().isNotEqualTo(Envelopes.id(1)).isNotEqualTo(id(3, REPLAY));
    assertThat(id(2, REPLAY)).as("a resend of the replay").isEqualTo(replay);
    assertThat(id(4)).as("a repeat without the header").isEqualTo(Envelopes.id(1));
  }

  @Test
  void aReplayKeepsTheIdThatTheUserChose() {
    assertThat(sink("message.id=${body.meta.id}").show(ENVELOPE, REPLAY).property("id"))
        .isEqualTo(Envelopes.id(1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"message.id=${header.order}", "message.id="})
  void aReplayHasItsOwnIdIfTheChosenOneHasNoValue(String line) {
    assertThat(sink(line).show(ENVELOPE, REPLAY).property("id"))
        .isNotNull()
        .isNotEqualTo(Envelopes.id(1));
  }

  @ParameterizedTest
  @ValueSource(ints = {7, 200})
  void theReplayOfAnOrdinaryMessageKeepsItsFormerIdInAHeader(int length) {
    String id = "x".repeat(length);

    Shown replay = sink().show("{}", "mq_id=" + id, REPLAY);

    assertThat(replay.property("id"))
        .isNotNull()
        .isNotEqualTo(sink().show("{}", "mq_id=" + id).property("id"));
    assertThat(replay.headers()).containsEntry("mq_id", id);
  }

  private static Object id(long offset, String... headers) {
    return sink().show(record(offset, null, ENVELOPE, headers)).property("id");
  }

  private static PreviewProbe sink(String... lines) {
    return PreviewProbe.of(new ServiceBusSinkPreview(), new ServiceBusSinkConnector())
        .with(
            "servicebus.connection.string=Endpoint=sb://127.0.0.1:1;SharedAccessKeyName=a;SharedAccessKey=b",
            "servicebus.entity=orders")
        .with(lines);
  }
}
