package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.questions.Preview;
import com.babelqueue.connect.envelope.DeadLetterHeaders;
import com.babelqueue.connect.envelope.HeaderText;
import com.babelqueue.connect.envelope.PutAsideHeaders;
import com.babelqueue.connect.source.mapping.Poison;
import com.babelqueue.connect.source.mapping.RecordMapper;
import com.babelqueue.connect.source.mapping.RecordMappingResult;
import com.babelqueue.connect.source.watch.Fate;
import com.babelqueue.connect.source.watch.Fate.Cause;
import com.babelqueue.connect.source.watch.MessageRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Previews one sample: maps it, and passes its records to the command line, which runs the
 * transforms and converters. The command line returns an outcome for each record: {@code dropped},
 * {@code failed} or {@code written}. For {@code written}, the entry {@code transformed} is the
 * transforms' output, and {@code record} is what Kafka would get. Not thread-safe.
 */
final class PreviewedDelivery {
  private final Delivery delivery;
  private final SourceConfig config;
  private final RecordMapper mapper;
  private final Function<SourceRecord, Map<String, Object>> worker;

  /** Which transform or converter refused the sample's record, and why. */
  private final Map<String, Object> refusal = new LinkedHashMap<>();

  PreviewedDelivery(
      Delivery delivery,
      SourceConfig config,
      RecordMapper mapper,
      Function<SourceRecord, Map<String, Object>> worker) {
    this.delivery = delivery;
    this.config = config;
    this.mapper = mapper;
    this.worker = worker;
  }

  Map<String, Object> outcome() {
    if (mapper.isEcho(delivery)) {
      return Preview.outcome(
          "skipped", "echo", "A sink with the same bridge.name wrote this message");
    }
    Map<String, Object> outcome = of(mapper.map(delivery));
    outcome.putAll(refusal);
    return outcome;
  }

  private Map<String, Object> of(RecordMappingResult result) {
    if (result instanceof RecordMappingResult.Produce produce) {
      return write(List.of(produce.record()));
    } else if (result instanceof RecordMappingResult.InParts parts) {
      return write(parts.records());
    } else if (result instanceof RecordMappingResult.Reject reject) {
      return of(Fate.REJECTED, reject.poison());
    } else if (result instanceof RecordMappingResult.Hold hold) {
      Fate fate = fate(Cause.TOO_LARGE, config.hasLogs());
      return fate == Fate.POISON
          ? of(mapper.afterHold(delivery, hold.poison()))
          : of(fate, hold.poison());
    } else if (result instanceof RecordMappingResult.Return back) {
      return of(fate(Cause.UNWRITABLE, config.hasLogs()), back.poison());
    }
    return of(Fate.FAILED, ((RecordMappingResult.Fail) result).poison());
  }

  private static Map<String, Object> of(Fate fate, Poison poison) {
    return Preview.outcome(fate.name().toLowerCase(Locale.ROOT), poison.code(), poison.detail());
  }

  private Fate fate(Cause cause, boolean offsetsPass) {
    return Fate.of(cause, config.droppedRecords(), offsetsPass);
  }

  private Map<String, Object> write(List<SourceRecord> records) {
    Deque<SourceRecord> open = new ArrayDeque<>(records);
    Map<String, Object> outcome = Preview.outcome("written", null, null);
    List<Object> written = new ArrayList<>();
    while (!open.isEmpty()) {
      MessageRecord record = (MessageRecord) open.remove();
      record.progress().begin();
      Map<String, Object> sent = worker.apply(record);
      record.progress().end();
      if (!(sent.get("transformed") instanceof SourceRecord transformed)) {
        return "dropped".equals(sent.get(Preview.OUTCOME)) ? dropped(sent) : refused(record, sent);
      }
      if (record.progress().isHidden()) {
        return of(Fate.FAILED, Poison.OF_REFUSED);
      }
      if (PutAsideHeaders.areOf(transformed)) {
        outcome =
            Preview.outcome(
                "dead_letter",
                HeaderText.lastText(transformed.headers(), DeadLetterHeaders.REASON),
                HeaderText.lastText(transformed.headers(), DeadLetterHeaders.DETAIL));
      }
      written.add(Objects.requireNonNull(sent.get("record")));
      MessageRecord nextPart = record.nextPart();
      if (nextPart != null) {
        open.addFirst(nextPart);
      }
    }
    outcome.put("records", written);
    return outcome;
  }

  private Map<String, Object> dropped(Map<String, Object> sent) {
    sent.put(
        Preview.DETAIL,
        switch (fate(Cause.FILTERED, false)) {
          case ACKNOWLEDGED -> "The source acknowledges the message, and nothing reaches Kafka";
          case REJECTED ->
              "The source rejects the message, so the broker dead-letters or deletes it";
          default -> "The source requeues the message";
        });
    return sent;
  }

  /**
   * Returns the final outcome of a refused record. A real task may first wait for an outage to end.
   */
  private Map<String, Object> refused(MessageRecord record, Map<String, Object> failure) {
    if (!ConnectorSettings.of(config).toleratesErrors()) {
      return failure;
    }
    if (refusal.isEmpty()) {
      refusal.putAll(failure);
      refusal.remove(Preview.OUTCOME);
    }
    MessageRecord letter = fate(Cause.REFUSED, false) == Fate.POISON ? record.replacement() : null;
    if (letter != null) {
      return write(List.of(letter));
    }
    Cause cause = PutAsideHeaders.areOf(record) ? Cause.LETTER_REFUSED : Cause.REFUSED;
    Fate fate = fate(cause, config.isExactlyOnce() || config.hasLogs());
    return fate == Fate.POISON ? of(mapper.refused(delivery)) : of(fate, Poison.OF_REFUSED);
  }
}
