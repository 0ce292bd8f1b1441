package com.babelqueue.connect.broker.validation;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.ConnectionKeys;
import com.babelqueue.connect.broker.LogContext;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigValue;

/**
 * Tries a broker during validation without letting it hold up the worker's REST interface: whatever
 * the client does, the answer is there within a bound.
 */
public final class ConnectionCheck {
  /**
   * No setting: a validation whose connection fails then gives a {@link Code} as this key's value.
   * Releases up to 1.2.0 ignore it.
   */
  public static final String CODE_KEY = "cli.check.connection";

  /** How an attempt failed. The command line reads these names, so they must stay. */
  public enum Code {
    /** The time ran out; the server may only be slow. */
    TIMEOUT,
    FAILED
  }

  private ConnectionCheck() {}

  /**
   * Runs an attempt on a thread of its own, which is interrupted when the time is up.
   *
   * @param attempt connects, looks for what the settings name, and disconnects
   * @param addressSetting the key to blame when the broker does not answer
   * @param limit how long the attempt may take
   * @return what to report; empty when the attempt succeeded
   */
  public static Optional<Failure> run(Attempt attempt, String addressSetting, Duration limit) {
    FutureTask<Void> task =
        new FutureTask<>(
            () -> {
              attempt.run();
              return null;
            });
    LogContext.thread(task, "babelqueue-validate-connection").start();
    try {
      task.get(limit.toMillis(), TimeUnit.MILLISECONDS);
      return Optional.empty();
    } catch (TimeoutException e) {
      task.cancel(true);
      return Optional.of(
          new Failure(
              addressSetting,
              "the broker did not answer within "
                  + limit.toMillis()
                  + " ms ("
                  + ConnectionKeys.VALIDATE_TIMEOUT
                  + ")",
              Code.TIMEOUT));
    } catch (ExecutionException e) {
      return Optional.of(describe(Objects.requireNonNull(e.getCause()), addressSetting));
    } catch (InterruptedException e) {
      task.cancel(true);
      Thread.currentThread().interrupt();
      return Optional.of(new Failure(addressSetting, "the check was interrupted"));
    }
  }

  private static Failure describe(Throwable cause, String addressSetting) {
    if (cause instanceof BrokerException broker) {
      return new Failure(
          Objects.requireNonNullElse(broker.setting(), addressSetting),
          broker.getMessage(),
          broker.isTimeout() ? Code.TIMEOUT : Code.FAILED);
    }
    return new Failure(addressSetting, "the check failed: " + cause.getClass().getSimpleName());
  }

  /** Reaches the broker once. */
  @FunctionalInterface
  public interface Attempt {
    /**
     * Connects, looks, and disconnects.
     *
     * @throws BrokerException when the broker refuses or cannot be reached
     * @throws InterruptedException when the time is up
     */
    void run() throws BrokerException, InterruptedException;
  }

  /**
   * Why the attempt failed.
   *
   * @param setting the key at fault
   * @param message what an operator can act on
   */
  public record Failure(String setting, String message, Code code) {
    /** One that is no timeout. */
    public Failure(String setting, String message) {
      this(setting, message, Code.FAILED);
    }

    /** Adds the code to a validation's result, if its settings ask for that. */
    void addCode(Map<String, String> settings, Config result) {
      if (settings.containsKey(CODE_KEY)) {
        ConfigValue value = new ConfigValue(CODE_KEY);
        value.value(code.name());
        result.configValues().add(value);
      }
    }
  }
}
