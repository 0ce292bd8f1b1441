package com.babelqueue.connect.sink.errors;

import com.babelqueue.connect.broker.metrics.ErrorCounter;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.sink.SinkConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.Future;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.jspecify.annotations.Nullable;

/**
 * Hands errant records to Connect's own error reporter, which writes them to the topic of {@code
 * errors.deadletterqueue.topic.name}, or only logs them, as the user configured. Without a reporter
 * (CONNECT-9) an errant record fails the task.
 *
 * <p>The reporter says "done" at once both when there is nothing to write and when its producer
 * refused the record (CONNECT-17). So where there is a topic, Connect's own counters are asked
 * whether the record lies nowhere.
 */
final class ConnectErrorReporter implements ErrantRecordHandler {

  private static final String TOO_LARGE =
      "Connect's producer does not take it for the topic of errors.deadletterqueue.topic.name; if it is too large,"
          + " producer.override.max.request.size and the topic's max.message.bytes allow more";

  /** Bytes of a body; half of what a producer takes by default. */
  private static final int LARGE = 500_000;

  private final String task;

  /** Null when the user configured none. */
  private final @Nullable ErrantRecordReporter reporter;

  /** Whether there is a topic for them. */
  private final boolean keeps;

  /** Names the settings that are missing for the task to go on. */
  private final String remedy;

  private final ErrorCounter unwritten;

  ConnectErrorReporter(
      String task,
      @Nullable ErrantRecordReporter reporter,
      SinkConfig config,
      ErrorCounter unwritten) {
    this.task = task;
    this.reporter = reporter;
    this.keeps = config.keepsFaultyRecords();
    this.remedy = remedy(config.originalsStrings());
    this.unwritten = unwritten;
  }

  private static String remedy(Map<String, String> settings) {
    List<String> missing = new ArrayList<>();
    if (!settings.getOrDefault("errors.tolerance", "").strip().equalsIgnoreCase("all")) {
      missing.add("errors.tolerance=all");
    }
    if (settings.getOrDefault("errors.deadletterqueue.topic.name", "").isBlank()) {
      missing.add("errors.deadletterqueue.topic.name");
    }
    return missing.isEmpty()
        ? "Connect could not dead-letter it; see the worker's log"
        : "To dead-letter such records and go on, set " + String.join(" and ", missing);
  }

  @Override
  public Future<?> take(ErrantRecord errant) {
    String where = "The record at " + errant.origin() + " cannot be sent: ";
    String message = where + errant.error();
    if (reporter == null) {
      throw ConnectErrors.fatal("Task " + task + " stops. " + message + ". " + remedy);
    }
    Future<?> written = reportSurely(errant, message);
    if (written == null) {
      // The reason is a part of the dead letter, twice, and the shorter one may fit.
      written = reportSurely(errant, errant.error().reason());
    }
    if (written == null) {
      throw ConnectErrors.fatal("Task " + task + " stops. " + message + ". " + TOO_LARGE);
    }
    return written;
  }

  /** Null when Connect's producer refused the record at once. */
  private @Nullable Future<?> reportSurely(ErrantRecord errant, String message) {
    OptionalLong before = keeps ? unwritten.count() : OptionalLong.empty();
    Future<?> written = report(errant, message);
    if (!keeps || !written.isDone()) {
      return written;
    }
    boolean refused = before.isPresent() ? !before.equals(unwritten.count()) : isLarge(errant);
    return refused ? null : written;
  }

  /**
   * Where nobody counts, a small record that is done at once is taken for one that was written
   * while this thread had no time.
   */
  private static boolean isLarge(ErrantRecord errant) {
    return errant.record().value() instanceof byte[] body && body.length > LARGE;
  }

  private Future<Void> report(ErrantRecord errant, String message) {
    DataException reason = ConnectErrors.data(message);
    // It says nothing of the record, and makes a dead letter too large that would fit.
    reason.setStackTrace(new StackTraceElement[0]);
    try {
      // Without one nobody comes here.
      return Objects.requireNonNull(reporter).report(errant.record(), reason);
    } catch (RuntimeException e) {
      // Connect's reporter throws where errors.tolerance=none.
      throw ConnectErrors.fatal("Task " + task + " stops. " + message + ". " + remedy, e);
    }
  }

  @Override
  public boolean isCompletedByOthers() {
    return true;
  }
}
