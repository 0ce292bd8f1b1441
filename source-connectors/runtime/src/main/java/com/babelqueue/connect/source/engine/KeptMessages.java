package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.engine.MessageHistory.Failure;
import com.babelqueue.connect.source.engine.QueueTotals.Count;
import com.babelqueue.connect.source.mapping.RecordMapper;
import com.babelqueue.connect.source.mapping.RecordMappingResult;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Writes the messages that the task's last run kept in the worker's memory, since their broker has
 * dropped them or soon would (SOURCE-20). They go one at a time, and a failure uses up no delivery.
 * So each gets its own record, unless that has already failed with these settings. Owned by the
 * engine's thread.
 */
final class KeptMessages {
  private static final EscapingLogger LOG = EscapingLogger.of(KeptMessages.class);

  private enum Form {
    RECORD,
    DEAD_LETTER
  }

  private final String task;
  private final Deque<Delivery> waiting = new ArrayDeque<>();
  private final MessageHistory history;
  private final RecordMapper mapper;
  private final RecordHandoff handoff;
  private final SourceMetrics metrics;

  /** The forms in which this run has tried the first message. */
  private final Set<Form> tried = EnumSet.noneOf(Form.class);

  KeptMessages(
      String task,
      MessageHistory history,
      RecordMapper mapper,
      RecordHandoff handoff,
      SourceMetrics metrics) {
    this.task = task;
    this.history = history;
    this.mapper = mapper;
    this.handoff = handoff;
    this.metrics = metrics;
  }

  /** Adds at least one message. */
  void addAll(List<Delivery> kept) {
    waiting.addAll(kept);
    LOG.warn(
        "Task {} receives nothing until Kafka has {} messages, such as {}, that its last run kept at their delivery limit",
        task,
        kept.size(),
        kept.get(0));
  }

  /** The messages that Kafka does not have yet. */
  List<Delivery> waiting() {
    return List.copyOf(waiting);
  }

  /** Gives Connect the next message if it has reported the last. Returns whether any is left. */
  boolean write() {
    while (!waiting.isEmpty() && handoff.unreported() == 0 && !handoff.hasFailed()) {
      tryNextForm(waiting.getFirst());
    }
    return !waiting.isEmpty();
  }

  private void tryNextForm(Delivery delivery) {
    boolean failsAgain = history.failureOf(delivery) == Failure.WITH_THESE_SETTINGS;
    if (!failsAgain && tried.add(Form.RECORD)) {
      send(delivery, Form.RECORD);
    } else if (!mapper.writesDeadLetters()) {
      LOG.warn(
          "Task {} gives up its copy of {}, since the message fails and poison.policy allows no dead letter in Kafka",
          task,
          delivery);
      next();
    } else if (tried.add(Form.DEAD_LETTER)) {
      send(delivery, Form.DEAD_LETTER);
    } else {
      handoff.fail(
          ConnectErrors.data(
              ("Task %s stops at %s, which this worker keeps since it is at its delivery limit:"
                      + " neither its record nor a dead letter can be written. Set"
                      + " errors.log.enable=true to log the cause, fix the cause and restart the task")
                  .formatted(task, delivery)));
    }
  }

  private void send(Delivery delivery, Form form) {
    RecordMappingResult result =
        form == Form.RECORD ? mapper.map(delivery) : mapper.beforeDrop(delivery);
    List<SourceRecord> records = result == null ? List.of() : MessageMapping.recordsOf(result);
    if (!records.isEmpty()) {
      InFlightMessage message = InFlightMessage.fromMemory(delivery);
      message.savedFromDrop = form == Form.DEAD_LETTER;
      message.mapped(records, "");
      handoff.add(List.of(message));
    }
  }

  /** Handles Connect's report of the first message. */
  void reported(InFlightMessage message) {
    if (message.isInKafka()) {
      message.countIn(metrics.totals);
      message.countWritten();
      metrics.written();
      if (message.deadLetter || message.replaced) {
        metrics.deadLettered.increment();
      }
      history.writtenFromMemory(message.delivery());
      next();
    } else if (!message.savedFromDrop && !message.isRefused()) {
      message.countIn(metrics.totals);
      message.count(Count.DROPPED);
      metrics.dropped.increment();
      next();
    }
  }

  private void next() {
    waiting.removeFirst();
    tried.clear();
  }
}
