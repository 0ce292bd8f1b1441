package com.babelqueue.connect.broker.artemis;

import static com.babelqueue.connect.broker.Causes.find;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.Causes;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.ResourceAllocationException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import org.apache.qpid.jms.JmsSendTimedOutException;
import org.apache.qpid.jms.exceptions.JMSSecuritySaslException;
import org.apache.qpid.jms.provider.exceptions.ProviderDeliveryModifiedException;
import org.apache.qpid.jms.provider.exceptions.ProviderDeliveryReleasedException;
import org.jspecify.annotations.Nullable;

/**
 * Classifies Artemis' failures as outages or as misconfigurations of a named setting.
 *
 * <p>Error messages may quote the broker's reply, which names queues and users, but never the data
 * sent to the broker. Stateless; for any thread.
 */
public final class ArtemisFailures {
  private static final String CONDITION = "[condition = ";

  /**
   * The AMQP error conditions that end a connection, session or link instead of rejecting one
   * message.
   */
  private static final List<String> ENDINGS =
      List.of("amqp:connection:", "amqp:session:", "amqp:link:", "amqp:resource-deleted");

  /** The error code for a deleted queue; no AMQP error condition identifies this case. */
  private static final String NO_ADDRESS = "AMQ119002";

  /** The error code for properties that exceed the journal's buffer. */
  private static final String TOO_LARGE = "AMQ149005";

  /** The error code for a consumer beyond a queue's {@code max-consumers}. */
  private static final String CONSUMER_LIMIT = "AMQ229200";

  /** The error texts for a topic's address used as a queue, or the reverse. */
  private static final List<String> WRONG_ROUTING_TYPE =
      List.of("amqp:illegal-state", "Incorrect Routing Type");

  private final ArtemisSettings settings;

  ArtemisFailures(ArtemisSettings settings) {
    this.settings = settings;
  }

  /**
   * Classifies a failure to connect or authenticate. A failure without a broker's response, such as
   * an unknown host, is an outage.
   *
   * @param unproven whether these settings have never worked; only then is a certificate error a
   *     misconfiguration
   */
  BrokerException connecting(Throwable failure, boolean unproven) {
    if (find(failure, IllegalArgumentException.class).isPresent()) {
      // The cause is omitted because it quotes the options.
      return BrokerException.misconfigured(
          ArtemisSettings.URI.key(),
          "Qpid JMS rejected an unknown or invalid option; check the options in this URI and under "
              + ArtemisSettings.CLIENT_PREFIX,
          null);
    }
    if (find(failure, JMSSecurityException.class).isPresent() && !isTemporary(failure)) {
      return BrokerException.misconfigured(
          settings.passwordKey(),
          "authentication failed; check the user name and password",
          failure);
    }
    Optional<BrokerException> tls = unproven ? settings.tls().judge(failure) : Optional.empty();
    if (tls.isPresent()) {
      return tls.get();
    }
    if (find(failure, InvalidClientIDException.class).isPresent()) {
      return outage(
          "the client id is still in use, because the broker has not heard yet that the last connection ended",
          failure);
    }
    if (find(failure, UnknownHostException.class).isPresent()) {
      return outage("the host name in " + ArtemisSettings.URI + " is unknown", failure);
    }
    return outage("cannot connect to the broker given by " + ArtemisSettings.URI, failure);
  }

  /**
   * Classifies a failure to consume from a queue or to send to one.
   *
   * @param queueSetting the key that names the queue
   */
  public BrokerException queue(String queue, String queueSetting, Throwable failure) {
    String what = "queue " + queue + ": " + failure.getMessage();
    if (find(failure, InvalidDestinationException.class).isPresent()
        || isWrongRoutingType(failure)) {
      return BrokerException.unusable(queueSetting, what, failure);
    }
    if (find(failure, JMSSecurityException.class).isPresent()) {
      return BrokerException.unusable(settings.usernameKey(), what, failure);
    }
    // The broker may have refused only this queue, for example at its consumer limit.
    Undelivered outcome = undelivered(failure);
    return outcome == Undelivered.REFUSED || outcome == Undelivered.FULL
        ? BrokerException.unavailable("cannot open " + what, failure)
        : outage("cannot open queue " + queue, failure);
  }

  /**
   * Whether the broker refused an address because the address has the wrong routing type or has no
   * queue.
   */
  public static boolean isWrongRoutingType(Throwable failure) {
    String detail = String.valueOf(failure.getMessage());
    return WRONG_ROUTING_TYPE.stream().anyMatch(detail::contains);
  }

  /** Whether the broker refused a consumer because the queue is at its consumer limit. */
  public static boolean isAtConsumerLimit(Throwable failure) {
    return String.valueOf(failure.getMessage()).contains(CONSUMER_LIMIT);
  }

  /**
   * Classifies a failure of an open session, always as an outage. A permanent cause is detected
   * when the next session opens its consumers.
   *
   * @param doing what was attempted
   */
  public BrokerException inUse(String doing, @Nullable Throwable failure) {
    return outage(doing, failure);
  }

  /** Whether the broker could not decode what it was sent. */
  public static boolean isUndecodable(Throwable failure) {
    return Causes.of(failure).stream()
        .anyMatch(cause -> String.valueOf(condition(cause)).startsWith("amqp:decode-error"));
  }

  /** Classifies a failed send. */
  public static Undelivered undelivered(Throwable failure) {
    if (find(failure, JmsSendTimedOutException.class).isPresent()) {
      return Undelivered.TIMED_OUT;
    }
    if (find(failure, ResourceAllocationException.class).isPresent()) {
      return Undelivered.FULL;
    }
    if (find(failure, InvalidDestinationException.class).isPresent()) {
      return Undelivered.NO_DESTINATION;
    }
    if (find(failure, JMSSecurityException.class).isPresent()) {
      return Undelivered.FORBIDDEN;
    }
    if (find(failure, ProviderDeliveryModifiedException.class).isPresent()
        || find(failure, ProviderDeliveryReleasedException.class).isPresent()) {
      return Undelivered.REFUSED;
    }
    String condition = condition(failure);
    if (condition == null || ENDINGS.stream().anyMatch(condition::startsWith)) {
      return Undelivered.LOST;
    }
    String text = String.valueOf(failure.getMessage());
    if (text.contains(TOO_LARGE)) {
      return Undelivered.TOO_LARGE;
    }
    return text.contains(NO_ADDRESS) ? Undelivered.NO_DESTINATION : Undelivered.REFUSED;
  }

  /** Extracts AMQP's error condition, which the client gives only in the text; null if absent. */
  private static @Nullable String condition(Throwable failure) {
    String text = String.valueOf(failure.getMessage());
    int from = text.lastIndexOf(CONDITION);
    return from < 0 ? null : text.substring(from + CONDITION.length());
  }

  /** Whether SASL reports that the broker temporarily cannot check credentials. */
  private static boolean isTemporary(Throwable failure) {
    return find(failure, JMSSecuritySaslException.class)
        .filter(JMSSecuritySaslException::isSysTempFailure)
        .isPresent();
  }

  private static BrokerException outage(String doing, @Nullable Throwable failure) {
    String detail = failure == null ? "" : " (" + failure.getClass().getSimpleName() + ")";
    return BrokerException.outage(doing + detail, failure);
  }

  /** The reason why a send was not confirmed. */
  public enum Undelivered {
    /** The address is full, and its address-full policy is FAIL. */
    FULL,
    /** The address or queue does not exist and is not auto-created. */
    NO_DESTINATION,
    /** The user may not send to the address. */
    FORBIDDEN,
    /** The message is too large for the broker's journal. */
    TOO_LARGE,
    /** The broker refused the delivery for another reason, such as an interceptor. */
    REFUSED,
    /** The send timed out waiting for credit or for a response. */
    TIMED_OUT,
    /** The connection or link ended first, so the outcome is unknown. */
    LOST
  }
}
