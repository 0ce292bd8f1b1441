package com.babelqueue.connect.logging;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.Marker;
import org.slf4j.helpers.NOPLogger;
import org.slf4j.spi.LocationAwareLogger;

/**
 * The logger factory for the brokers' client libraries; the plugin jars' build substitutes it for
 * slf4j's {@code LoggerFactory}. Clients log each failed connection attempt repeatedly, even as
 * errors, although the task reports the failure itself. So the clients' output is demoted to DEBUG,
 * except for warnings of discarded messages, which only the client can report. Text is escaped as
 * by {@link EscapingLogger}. Thread-safe.
 */
public final class ClientLogger implements InvocationHandler {
  /**
   * The worker's real logger factory. It is found by reflection, since the build replaces
   * references to slf4j's factory class.
   */
  static final ILoggerFactory WORKER = worker();

  /**
   * Matches the log lines in which Pulsar's and Artemis' clients report a discarded message.
   * Pulsar's client appends details such as {@code topic=orders}, which are not searched.
   */
  private static final Pattern LOSS =
      Pattern.compile("(?i)^[^=]*(discard|message was dropped|error on transform)");

  private static final Set<String> WARNING_LEVELS = Set.of("warn", "error");

  /**
   * The logger prefix of the JSON Schema validator. Its log levels are not lowered, since nothing
   * else reports ignored schema keywords.
   */
  private static final String VALIDATOR_PREFIX = "com.networknt.";

  /**
   * The name prefixes of the loggers that are switched off. AWS's signer, the HTTP clients and
   * Netty's wire log write whole requests at DEBUG, including the session token.
   */
  private static final Set<String> SILENCED =
      Set.of(
          "org.apache.hc.",
          "software.amazon.awssdk.http.auth.aws.internal.signer.DefaultV4RequestSigner",
          "org.asynchttpclient.",
          // It logs its parameters, with the key store's password, unless they are JSON.
          "org.apache.pulsar.client.impl.auth.AuthenticationKeyStoreTls",
          "io.netty.handler.logging.LoggingHandler");

  private final Logger logger;

  private ClientLogger(Logger logger) {
    this.logger = logger;
  }

  private static ILoggerFactory worker() {
    try {
      Class<?> factory = Class.forName(Logger.class.getName() + "Factory");
      return (ILoggerFactory) factory.getMethod("getILoggerFactory").invoke(null);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "the worker's slf4j version is not supported: LoggerFactory.getILoggerFactory cannot be called",
          e);
    }
  }

  /** Replaces {@code LoggerFactory.getLogger(Class)}. */
  public static Logger getLogger(Class<?> user) {
    return getLogger(user.getName());
  }

  /** Replaces {@code LoggerFactory.getLogger(String)}. */
  public static Logger getLogger(String name) {
    if (SILENCED.stream().anyMatch(name::startsWith)) {
      return NOPLogger.NOP_LOGGER;
    }
    Logger logger = WORKER.getLogger(name);
    return name.startsWith(VALIDATOR_PREFIX)
        ? logger
        : (Logger)
            Proxy.newProxyInstance(
                ClientLogger.class.getClassLoader(),
                new Class<?>[] {Logger.class},
                new ClientLogger(logger));
  }

  /** Replaces {@code LoggerFactory.getILoggerFactory()}. */
  public static ILoggerFactory getILoggerFactory() {
    return ClientLogger::getLogger;
  }

  /**
   * Handles a call to a client's logger. Level checks must be cheap, since clients make them for
   * each message.
   */
  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object[] arguments)
      throws ReflectiveOperationException {
    return switch (method.getName()) {
      case "isTraceEnabled" -> logger.isTraceEnabled();
      case "isDebugEnabled", "isInfoEnabled" -> logger.isDebugEnabled();
      // Pulsar's client asks before each line, also before it reports a discarded message.
      case "isWarnEnabled", "isErrorEnabled" -> logger.isWarnEnabled();
      case "trace" -> logger.isTraceEnabled() ? write(proxy, method, arguments) : null;
      case "debug", "info" -> logger.isDebugEnabled() ? write(proxy, method, arguments) : null;
      case "warn", "error" -> write(proxy, method, arguments);
      default -> method.invoke(logger, arguments);
    };
  }

  private @Nullable Object write(Object proxy, Method method, Object[] arguments) {
    List<Object> all = new ArrayList<>(Arrays.asList(arguments));
    if (all.get(0) instanceof Marker) {
      all.remove(0);
    }
    if (method.isVarArgs() && all.remove(all.size() - 1) instanceof Object[] several) {
      all.addAll(Arrays.asList(several));
    }
    String format = String.valueOf(all.remove(0));
    EscapingLogger log = new EscapingLogger(logger, proxy.getClass().getName());
    String level = method.getName();
    if (level.equals("trace")) {
      log.log(LocationAwareLogger.TRACE_INT, logger::trace, format, all.toArray());
    } else if (WARNING_LEVELS.contains(level) && LOSS.matcher(format).find()) {
      log.warn(format, all.toArray());
    } else {
      log.debug(format, all.toArray());
    }
    return null;
  }
}
