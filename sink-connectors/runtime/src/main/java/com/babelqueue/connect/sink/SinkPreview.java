package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.questions.Preview;
import com.babelqueue.connect.sink.errors.ErrantRecords;
import com.babelqueue.connect.sink.mapping.MessageMapper;
import com.babelqueue.connect.sink.mapping.MessageMappingResult;
import com.babelqueue.connect.sink.mapping.RecordError;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * Implements the {@code preview} command inside the plugin: maps a record as a task does, without
 * any I/O. The command line calls {@link #open} by reflection, so that signature must not change
 * (see {@link Preview}). For a connector XSinkConnector, the command line uses the subclass
 * XSinkPreview if it exists. This class is not stable API. Not thread-safe.
 */
public class SinkPreview {

  /** Converts the message as the broker's sender would, or rejects it. */
  protected void project(SinkConfig config, PreviewedSend send) {
    OutboundMessage message = send.message();
    send.as(message.properties(), message.headers(), message.body());
  }

  /**
   * Returns the note that tells the user what the preview assumes or omits, since it has no broker.
   */
  protected String unknown() {
    return "This plugin has no broker-specific preview, so the broker's own fields,"
        + " an envelope's headers and the broker's limits are left out.";
  }

  /**
   * Returns the function from a converted and transformed record to its outcome. The outcome {@code
   * refused} means that Connect's error reporter would get the record.
   *
   * @param unknown receives the note from {@link #unknown()}
   */
  public final Function<SinkRecord, Map<String, Object>> open(
      Connector connector, Map<String, String> settings, Consumer<String> unknown) {
    SinkConfig config = ((BridgeSinkConnector) connector).configure(settings);
    MessageMapper mapper = new MessageMapper(config, new SinkMetrics(System::nanoTime));
    unknown.accept(unknown());
    return record ->
        outcome(config, record, mapper.map(mapper.styled(record), RecordOrigin.of(record)));
  }

  private Map<String, Object> outcome(
      SinkConfig config, SinkRecord record, MessageMappingResult mapped) {
    if (mapped instanceof MessageMappingResult.Message sendable) {
      PreviewedSend send = new PreviewedSend(sendable.message(), RecordOrigin.of(record));
      project(config, send);
      RecordError error = send.error();
      return error == null ? send.outcome() : errant(config, record, error);
    } else if (mapped instanceof MessageMappingResult.Errant errant) {
      return errant(config, record, errant.error());
    } else if (mapped instanceof MessageMappingResult.Fatal fatal) {
      return Preview.outcome(
          "failed", fatal.error().reason(), fatal.error().detail() + ". " + fatal.remedy());
    } else if (mapped instanceof MessageMappingResult.OfOtherSink other) {
      return Preview.outcome(
          "skipped",
          "other_sink",
          "The record is a retry or redrive for the group " + other.group());
    } else if (mapped instanceof MessageMappingResult.Echo) {
      return Preview.outcome(
          "skipped", "echo", "A source with the same bridge.name wrote this record");
    } else if (mapped instanceof MessageMappingResult.Aside) {
      return Preview.outcome(
          "skipped", "own_topic", "The sink writes its own retries or dead letters to this topic");
    }
    return record.value() == null
        ? Preview.outcome(
            "skipped", RecordError.NULL_VALUE, "The record is a tombstone, and null.values is skip")
        : Preview.outcome(
            "skipped", "empty_value", "The value is empty, and skip.empty.values is true");
  }

  private static Map<String, Object> errant(
      SinkConfig config, SinkRecord record, RecordError error) {
    String topic = ErrantRecords.ownDeadLetterTopic(config, record, RecordOrigin.of(record));
    Map<String, Object> outcome =
        Preview.outcome(topic == null ? "refused" : "dead_letter", error.reason(), error.detail());
    Preview.put(outcome, "topic", topic);
    return outcome;
  }
}
