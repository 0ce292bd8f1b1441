package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.tls.TlsFault;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.OutOfOrderSequenceException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnknownServerException;

/**
 * Classifies the failures of Kafka's clients as transient outages, or as misconfigurations that a
 * person must fix. Stateless.
 */
final class KafkaFailures {
  private KafkaFailures() {}

  /**
   * Classifies a failure.
   *
   * @param attempted what was tried, as the subject of a sentence, such as {@code "writing to topic
   *     orders.dlq"}
   * @param failure what the client threw or reported; its text names no payload
   */
  static BrokerException of(String attempted, Throwable failure) {
    return classify(attempted, failure).during(attempted);
  }

  private static BrokerException classify(String attempted, Throwable failure) {
    String message = attempted + " failed: " + failure.getMessage();
    if (failure instanceof RecordTooLargeException
        || failure instanceof RecordBatchTooLargeException) {
      return BrokerException.misconfigured(
          KafkaSettings.CLIENT_PREFIX + "max.request.size",
          message + "; raise this setting, or the topic's max.message.bytes",
          failure);
    }
    Optional<TlsFault> tls = TlsFault.in(failure);
    if (tls.isPresent()) {
      return BrokerException.misconfigured(
          KafkaSettings.CLIENT_PREFIX + setting(tls.get()),
          message + ": " + tls.get().describe(),
          failure);
    }
    if (failure instanceof AuthenticationException || failure instanceof AuthorizationException) {
      return BrokerException.misconfigured(KafkaSettings.CLIENT_PREFIX + "*", message, failure);
    }
    // Some failures are transient although Kafka's clients do not class them as retriable.
    boolean isTransient =
        !(failure instanceof ApiException)
            || failure instanceof RetriableException
            || failure instanceof UnknownServerException
            || failure instanceof OutOfOrderSequenceException;
    return isTransient
        ? BrokerException.outage(message, failure)
        : BrokerException.misconfigured(KafkaSettings.BOOTSTRAP_SERVERS, message, failure);
  }

  static <T> T await(String attempted, Future<T> response, Duration limit)
      throws BrokerException, InterruptedException {
    try {
      return response.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw timedOut(attempted, limit);
    } catch (ExecutionException e) {
      throw of(attempted, Objects.requireNonNull(e.getCause()));
    }
  }

  static BrokerException timedOut(String attempted, Duration limit) {
    return BrokerException.timeout(
        attempted + " failed: no response within " + limit.toSeconds() + " s");
  }

  private static String setting(TlsFault fault) {
    return switch (fault.kind()) {
      case UNTRUSTED -> SslConfigs.SSL_TRUSTSTORE_LOCATION_CONFIG;
      case OTHER_HOST -> SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG;
      case CLIENT_CERTIFICATE -> SslConfigs.SSL_KEYSTORE_LOCATION_CONFIG;
      case PROTOCOL, NO_TLS -> AdminClientConfig.SECURITY_PROTOCOL_CONFIG;
    };
  }
}
