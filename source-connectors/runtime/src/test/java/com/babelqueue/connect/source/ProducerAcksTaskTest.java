package com.babelqueue.connect.source;

import static com.babelqueue.connect.source.ScriptedTask.IN_KAFKA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The whole task on a worker whose producer reports records without an offset (CONNECT-34). */
class ProducerAcksTaskTest {
  private static final RecordMetadata WITHOUT_OFFSET =
      new RecordMetadata(new TopicPartition("orders", 0), -1, 0, 0, 0, 0);

  private final ScriptedBroker broker = new ScriptedBroker(System::nanoTime);
  private final ScriptedTask task = new ScriptedTask(broker);

  @AfterEach
  void stop() {
    task.stop();
  }

  /** Under {@code babelqueue}, these messages become dead letters. */
  @ParameterizedTest
  @CsvSource({"raw, none", "raw, all", "babelqueue, none"})
  void settlesNothingAndNamesTheOverride(String format, String tolerance) throws Exception {
    List.of("a", "b", "c").forEach(broker::send);
    task.start(TestSourceConfig.settings("message.format", format, "errors.tolerance", tolerance));

    poll(3).forEach(record -> task.commitRecord(record, WITHOUT_OFFSET));

    assertThatThrownBy(task::pollOnce).hasMessageContaining("producer.override.acks=all");
    task.stop();
    assertThat(broker.readyBodies()).containsExactly("a", "b", "c");
  }

  @Test
  void storesNoStreamOffsetPastAnUnacknowledgedRecord() throws Exception {
    broker.sendOdd(TestEnvelopes.numbered(1), message -> message.position(7));
    broker.sendOdd(TestEnvelopes.numbered(2), message -> message.position(8));
    task.start(TestSourceConfig.settings("scripted.logs", "true"));
    List<SourceRecord> records = poll(2);

    records.forEach(record -> task.commitRecord(record, WITHOUT_OFFSET));

    assertThat(records.get(1).sourceOffset().get("next")).isEqualTo(7L);
  }

  @Test
  void settlesARecordWithADuplicateSequenceNumber() throws Exception {
    broker.sendMany(2);
    task.start(TestSourceConfig.settings());
    List<SourceRecord> records = poll(2);

    task.commitRecord(records.get(0), IN_KAFKA);
    task.commitRecord(records.get(1), WITHOUT_OFFSET);

    assertThatCode(task::pollOnce).doesNotThrowAnyException();
    task.stop();
    assertThat(broker.settledBodies()).hasSize(2);
  }

  private List<SourceRecord> poll(int count) throws InterruptedException {
    List<SourceRecord> records = new ArrayList<>();
    while (records.size() < count) {
      for (SourceRecord record : task.pollSome()) {
        // These reads show the task that the record has reached Connect's producer (CONNECT-28).
        record.headers();
        record.timestamp();
        records.add(record);
      }
    }
    return records;
  }
}
