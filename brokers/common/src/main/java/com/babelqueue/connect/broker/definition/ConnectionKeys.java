package com.babelqueue.connect.broker.definition;

import com.babelqueue.connect.broker.questions.CheckKey;
import com.babelqueue.connect.config.Setting;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef.Range;

/** The reconnect and connection validation settings that all connectors share. Stateless. */
public final class ConnectionKeys {
  public static final long DEFAULT_VALIDATE_TIMEOUT_MS = 5_000;

  public static final Setting<Duration> RECONNECT_BACKOFF =
      Setting.number("reconnect.backoff.ms", 250, Range.atLeast(1))
          .as(Duration::ofMillis)
          .low(
              "First reconnect delay",
              "The first reconnect delay in ms; it doubles, with jitter, up to reconnect.backoff.max.ms.");

  public static final Setting<Duration> RECONNECT_BACKOFF_MAX =
      Setting.number("reconnect.backoff.max.ms", 30_000, Range.atLeast(1))
          .as(Duration::ofMillis)
          .low("Longest reconnect delay", "The longest reconnect delay in ms.");

  public static final Setting<Duration> FATAL_AFTER =
      Setting.number("fatal.after.ms", 300_000, Range.atLeast(0))
          .as(Duration::ofMillis)
          .low(
              "Retry time for configuration errors",
              "How long in ms a task retries a configuration error (wrong password, "
                  + "missing queue or permission) before it fails. An outage never fails a task. A source skips a failing queue as long as another queue is readable. The limit does not apply to Connect's producer, which waits for a source's missing topic for ever.");

  public static final Setting<Boolean> VALIDATE_CONNECTION =
      Setting.flag("validate.connection", true)
          .low(
              "Connect during validation",
              "Whether validation connects to the broker and checks the connector's queues or topics.");

  public static final Setting<Duration> VALIDATE_TIMEOUT =
      Setting.number(
              "validate.connection.timeout.ms",
              DEFAULT_VALIDATE_TIMEOUT_MS,
              Range.between(100, 60_000))
          .as(Duration::ofMillis)
          .low(
              "Validation timeout",
              "How long in ms validation waits for the broker. While the worker is still loading the broker client's classes, validation retries for up to 60 s.");

  private ConnectionKeys() {}

  public static Duration validateTimeout(AbstractConfig config) {
    return VALIDATE_TIMEOUT.of(config);
  }

  public static ConfigSection addTo(ConfigSection section) {
    return section
        .add(RECONNECT_BACKOFF, RECONNECT_BACKOFF_MAX, FATAL_AFTER, VALIDATE_CONNECTION)
        .addWith(Map.of(VALIDATE_CONNECTION, "true"), VALIDATE_TIMEOUT);
  }

  /**
   * Whether the {@code status} command requested this validation. The connector is then running, so
   * its tasks have already made their startup checks.
   */
  public static boolean isStatusCheck(AbstractConfig config) {
    return CheckKey.TASKS.isAskedIn(config.originals());
  }
}
