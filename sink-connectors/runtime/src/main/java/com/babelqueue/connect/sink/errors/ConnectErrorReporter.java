package com.babelqueue.connect.sink.errors;

import com.babelqueue.connect.broker.metrics.ErrorCounter;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.SinkConfig;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.Future;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * Passes errant records to Connect's error reporter, which writes them to {@code
 * errors.deadletterqueue.topic.name} or only logs them. Without a reporter (CONNECT-9) an errant
 * record fails the task.
 *
 * <p>The reporter returns a completed future both when there is nothing to write and when its
 * producer refused the record (CONNECT-17). With a dead-letter topic, this class uses Connect's JMX
 * failure counter to distinguish a refusal from a success. Without JMX, an already completed future
 * counts as a refusal, and the record is reported again, which may duplicate its dead letter. A
 * second refusal fails the task.
 */
final class ConnectErrorReporter implements ErrantRecordHandler {

  private static final EscapingLogger LOG = EscapingLogger.of(ConnectErrorReporter.class);

  private static final String UNWRITTEN =
      "Connect did not confirm its dead letter in the topic of errors.deadletterqueue.topic.name; the worker's log has the cause."
          + " Check that the topic exists and that Connect's producer has permission to write to that topic. If the record is too large,"
          + " raise producer.override.max.request.size and the topic's max.message.bytes";

  private final String task;

  /** Connect's reporter, or null if none is configured. */
  private final @Nullable ErrantRecordReporter reporter;

  private final boolean hasTopic;

  /** The end of the error message, naming the settings that would let the task continue. */
  private final String remedy;

  private final ErrorCounter unwritten;

  private final Clock clock;

  /** Whether the warning about unchanged timestamps was logged. Task thread only. */
  private boolean warnedOfAge;

  ConnectErrorReporter(
      String task,
      @Nullable ErrantRecordReporter reporter,
      SinkConfig config,
      ErrorCounter unwritten,
      Clock clock) {
    this.task = task;
    this.reporter = reporter;
    this.hasTopic = config.keepsFaultyRecords();
    this.remedy = remedy(ConnectorSettings.of(config));
    this.clock = clock;
    this.unwritten = unwritten;
  }

  private static String remedy(ConnectorSettings settings) {
    List<String> missing = new ArrayList<>();
    if (!settings.toleratesErrors()) {
      missing.add("errors.tolerance=all");
    }
    if (!settings.has(Keys.ERRORS_TOPIC)) {
      missing.add(Keys.ERRORS_TOPIC);
    }
    return missing.isEmpty()
        ? "Connect could not dead-letter the record; see the worker's log"
        : "To dead-letter such records and go on, set " + String.join(" and ", missing);
  }

  @Override
  public Future<?> take(ErrantRecord errant) {
    String message = "The record at " + errant.origin() + " cannot be sent: " + errant.error();
    if (reporter == null) {
      throw ConnectErrors.fatal("Task " + task + " stops. " + message + ". " + remedy);
    }
    Future<?> written = reportAndVerify(restamped(errant, true), message);
    if (written == null) {
      // Retry with only the reason code: the error text, which the dead letter holds twice, or the
      // original timestamp may have made it too large.
      written = reportAndVerify(restamped(errant, false), errant.error().reason());
    }
    if (written == null) {
      throw ConnectErrors.fatal("Task " + task + " stops. " + message + ". " + UNWRITTEN);
    }
    return written;
  }

  /**
   * Gives a record the current time. Connect copies the timestamp to the dead letter, so Kafka
   * would delete an old record's dead letter at once, and might refuse one from the future.
   */
  private SinkRecord restamped(ErrantRecord errant, boolean keepOriginal) {
    if (!hasTopic) {
      return errant.record();
    }
    try {
      return WorkerRecords.restamped(errant.record(), clock.millis(), keepOriginal);
    } catch (ReflectiveOperationException | ClassCastException e) {
      if (!warnedOfAge) {
        warnedOfAge = true;
        LOG.warn(
            "Task {}: dead letters can be lost. This worker does not let the sink set their timestamp, so Kafka soon deletes the dead letter of an old record."
                + " Give the topic of errors.deadletterqueue.topic.name message.timestamp.type=LogAppendTime: {}",
            task,
            e.toString());
      }
      return errant.record();
    }
  }

  /** Reports a record, and returns null if Connect's producer may have refused it immediately. */
  private @Nullable Future<?> reportAndVerify(SinkRecord record, String message) {
    OptionalLong before = hasTopic ? unwritten.count() : OptionalLong.empty();
    Future<?> written = report(record, message);
    if (!hasTopic || !written.isDone()) {
      return written;
    }
    return before.isPresent() && before.equals(unwritten.count()) ? written : null;
  }

  private Future<Void> report(SinkRecord record, String message) {
    DataException reason = ConnectErrors.data(message);
    // The stack trace says nothing about the record, and could make the dead letter too large.
    reason.setStackTrace(new StackTraceElement[0]);
    try {
      // take() has already checked that there is a reporter.
      return Objects.requireNonNull(reporter).report(record, reason);
    } catch (RuntimeException e) {
      // Connect's reporter throws if errors.tolerance=none.
      throw ConnectErrors.fatal("Task " + task + " stops. " + message + ". " + remedy, e);
    }
  }

  @Override
  public boolean isCompletedByOthers() {
    return true;
  }
}
