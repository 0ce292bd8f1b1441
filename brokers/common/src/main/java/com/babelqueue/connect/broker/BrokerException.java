package com.babelqueue.connect.broker;

import com.babelqueue.connect.logging.PrintableText;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A broker client's failure, classified as either an outage, which a retry can cure, or a
 * misconfiguration, which a person must fix.
 *
 * <p>The broker-independent source and sink code uses this classification to choose between a
 * backoff and a failed task. Messages name settings, queues and message ids, never credentials or
 * payloads, since they end up in logs and in the worker's REST status. They are escaped as {@link
 * PrintableText}. If a cause is an {@link EnvironmentFault}, its description replaces the given
 * message, so that the broker is not wrongly blamed.
 */
public final class BrokerException extends Exception {
  private static final long serialVersionUID = 1L;

  private final boolean retriable;
  private final boolean destinationSpecific;
  private final @Nullable String setting;

  /** The queue at fault. Like the fields below, it is set before the exception is thrown. */
  private @Nullable String queue;

  private @Nullable String attempted;

  private boolean timeout;

  private boolean onlyWithMessages;

  private BrokerException(
      boolean retriable,
      boolean destinationSpecific,
      @Nullable String setting,
      String message,
      @Nullable Throwable cause) {
    super(
        PrintableText.of(
            EnvironmentFault.in(cause)
                .map(fault -> setting == null ? fault : setting + ": " + fault)
                .orElse(message)),
        cause);
    this.retriable = retriable;
    this.destinationSpecific = destinationSpecific;
    this.setting = setting;
  }

  /**
   * Returns a retriable failure, such as a dropped connection, a throttled call or a broker
   * restart.
   *
   * @param message what was attempted and against which queue or address
   * @param cause the client's exception; null when there is none
   */
  public static BrokerException outage(String message, @Nullable Throwable cause) {
    return new BrokerException(true, false, null, message, cause);
  }

  /**
   * Returns the outage for an interrupted wait, and restores the thread's interrupt flag.
   *
   * @param what the activity, as the beginning of a sentence
   */
  public static BrokerException interrupted(String what, InterruptedException cause) {
    Thread.currentThread().interrupt();
    return outage(what + " was interrupted", cause);
  }

  /**
   * Returns an outage of one queue, topic or exchange while others may work, as when its node is
   * down.
   *
   * @param cause the client's exception; null when there is none
   */
  public static BrokerException unavailable(String message, @Nullable Throwable cause) {
    return new BrokerException(true, true, null, message, cause);
  }

  /**
   * Returns a failure that no retry can cure: wrong credentials, a missing queue, a refused TLS
   * handshake.
   *
   * @param setting the key to change, without any value
   * @param message what the broker said, in words an operator can act on
   * @param cause the client's exception; null when there is none
   */
  public static BrokerException misconfigured(
      String setting, String message, @Nullable Throwable cause) {
    Objects.requireNonNull(setting, "setting");
    return new BrokerException(false, false, setting, setting + ": " + message, cause);
  }

  /**
   * Returns a misconfiguration of one queue, topic or exchange that is missing or that the user may
   * not use. If dynamic routing chose the destination, the record is at fault instead of the
   * settings.
   *
   * @param setting the key to change if the settings name the destination
   */
  public static BrokerException unusable(
      String setting, String message, @Nullable Throwable cause) {
    Objects.requireNonNull(setting, "setting");
    return new BrokerException(false, true, setting, setting + ": " + message, cause);
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }

  /** Whether the failure concerns one queue, topic or exchange, while others may work. */
  public boolean isOfPlace() {
    return destinationSpecific;
  }

  /** Whether the same call may succeed later without any change of settings. */
  public boolean isRetriable() {
    return retriable;
  }

  /** The setting at fault; null for an outage. */
  public @Nullable String setting() {
    return setting;
  }

  /** Returns a copy that names the queue at fault, for a failure that affects only that queue. */
  public BrokerException ofQueue(String name) {
    BrokerException copy = new BrokerException(retriable, true, setting, getMessage(), getCause());
    copy.queue = name;
    copy.onlyWithMessages = onlyWithMessages;
    return copy;
  }

  /**
   * Returns an outage as a misconfiguration of the setting with the server's address, and any other
   * failure as it is.
   */
  public BrokerException blaming(String addressSetting) {
    return retriable ? misconfigured(addressSetting, getMessage(), this) : this;
  }

  /** The queue at fault, as the settings name it; null if that is unknown. */
  public @Nullable String queue() {
    return queue;
  }

  /**
   * Returns the outage for a server that did not respond within one of the connector's timeouts.
   */
  public static BrokerException timeout(String message) {
    BrokerException silence = outage(message, new TimeoutException());
    silence.timeout = true;
    return silence;
  }

  /** Whether this failure comes from {@link #timeout}, so the server may only be slow. */
  public boolean isTimeout() {
    return timeout;
  }

  /**
   * Marks this failure as affecting only requests that send or receive messages, and returns it.
   */
  public BrokerException onlyWithMessages() {
    onlyWithMessages = true;
    return this;
  }

  /**
   * Whether this failure affects only requests with messages, so empty polls and idle connections
   * still work.
   */
  public boolean isOnlyWithMessages() {
    return onlyWithMessages;
  }

  /** Notes what was tried, such as "writing to topic orders", and returns this failure. */
  public BrokerException during(String activity) {
    attempted = activity;
    return this;
  }

  /** The activity given to {@link #during}, for callers that reword the failure; null if none. */
  public @Nullable String attempted() {
    return attempted;
  }
}
