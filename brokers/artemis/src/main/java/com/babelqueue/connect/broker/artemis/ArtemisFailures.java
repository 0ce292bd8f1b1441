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
 * Artemis' failure table: which failures time can cure, and which setting to change for the others.
 *
 * <p>Messages carry what the broker said, which names queues and users, and never what was sent to
 * it. Stateless; for any thread.
 */
public final class ArtemisFailures {
  private static final String CONDITION = "[condition = ";

  /** Conditions that end a connection, session or link, and say nothing about one message. */
  private static final List<String> ENDINGS =
      List.of("amqp:connection:", "amqp:session:", "amqp:link:", "amqp:resource-deleted");

  /** How Artemis, which gives no condition of its own then, says that a queue has gone. */
  private static final String NO_ADDRESS = "AMQ119002";

  /** How it says that a message's properties do not fit into its journal's buffer. */
  private static final String TOO_LARGE = "AMQ149005";

  /** How it refuses a consumer beyond a queue's {@code max-consumers}. */
  private static final String ALL_CONSUMERS = "AMQ229200";

  /** How it refuses an address that is a topic's where a queue is meant, or the other way round. */
  private static final List<String> OTHER_KIND =
      List.of("amqp:illegal-state", "Incorrect Routing Type");

  private final ArtemisSettings settings;

  ArtemisFailures(ArtemisSettings settings) {
    this.settings = settings;
  }

  /**
   * Judges a failed attempt to connect and log in.
   *
   * @param unproven whether these settings never worked so far: only then is a certificate that
   *     does not fit their fault. What no broker has said, such as that a host is unknown, never is
   */
  BrokerException connecting(Throwable failure, boolean unproven) {
    if (find(failure, IllegalArgumentException.class).isPresent()) {
      // Without its cause, which quotes the options.
      return BrokerException.misconfigured(
          ArtemisSettings.URI.key(),
          "the client does not take an option given there or under "
              + ArtemisSettings.CLIENT_PREFIX,
          null);
    }
    if (find(failure, JMSSecurityException.class).isPresent() && !isPassing(failure)) {
      return BrokerException.misconfigured(
          settings.passwordKey(), "the broker refuses user or password", failure);
    }
    Optional<BrokerException> tls = unproven ? settings.tls().judge(failure) : Optional.empty();
    if (tls.isPresent()) {
      return tls.get();
    }
    if (find(failure, InvalidClientIDException.class).isPresent()) {
      return outage("the broker has not heard yet that the last connection ended", failure);
    }
    if (find(failure, UnknownHostException.class).isPresent()) {
      return outage("the host name in " + ArtemisSettings.URI + " is unknown", failure);
    }
    return outage("cannot connect to the broker given by " + ArtemisSettings.URI, failure);
  }

  /**
   * Judges a failed attempt to consume from a queue or to send to one.
   *
   * @param queueSetting the key that names the queue
   */
  public BrokerException queue(String queue, String queueSetting, Throwable failure) {
    String what = "queue " + queue + ": " + failure.getMessage();
    if (find(failure, InvalidDestinationException.class).isPresent() || isOtherKind(failure)) {
      return BrokerException.unusable(queueSetting, what, failure);
    }
    if (find(failure, JMSSecurityException.class).isPresent()) {
      return BrokerException.unusable(settings.usernameKey(), what, failure);
    }
    // The broker has answered, as for a queue that has all the consumers it may have.
    Undelivered answer = undelivered(failure);
    return answer == Undelivered.REFUSED || answer == Undelivered.FULL
        ? BrokerException.unavailable("cannot open " + what, failure)
        : outage("cannot open queue " + queue, failure);
  }

  /** Whether an address is refused since it is a topic's and not a queue's, or has no queue. */
  public static boolean isOtherKind(Throwable failure) {
    String said = String.valueOf(failure.getMessage());
    return OTHER_KIND.stream().anyMatch(said::contains);
  }

  /** Whether a consumer is refused since its queue has as many as it may have. */
  public static boolean hasAllConsumers(Throwable failure) {
    return String.valueOf(failure.getMessage()).contains(ALL_CONSUMERS);
  }

  /**
   * Judges a failure while a session was in use. All of them pass: what a new session does not cure
   * is found out when its consumers are opened.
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

  /** Says what a send that failed means for its message. */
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
    // The condition was found in the message, so there is one.
    String text = String.valueOf(failure.getMessage());
    if (text.contains(TOO_LARGE)) {
      return Undelivered.TOO_LARGE;
    }
    return text.contains(NO_ADDRESS) ? Undelivered.NO_DESTINATION : Undelivered.REFUSED;
  }

  /** AMQP's error condition, which the client tells in the text only; null when there is none. */
  private static @Nullable String condition(Throwable failure) {
    String text = String.valueOf(failure.getMessage());
    int from = text.lastIndexOf(CONDITION);
    return from < 0 ? null : text.substring(from + CONDITION.length());
  }

  /** SASL's word for a broker that cannot check credentials just now. */
  private static boolean isPassing(Throwable failure) {
    return find(failure, JMSSecuritySaslException.class)
        .filter(JMSSecuritySaslException::isSysTempFailure)
        .isPresent();
  }

  private static BrokerException outage(String doing, @Nullable Throwable failure) {
    String said = failure == null ? "" : " (" + failure.getClass().getSimpleName() + ")";
    return BrokerException.outage(doing + said, failure);
  }

  /** What became of a message that was not confirmed. */
  public enum Undelivered {
    /** The address holds as much as it may, and its policy is to fail. */
    FULL,
    /** There is no such address or queue, and none is created by use. */
    NO_DESTINATION,
    /** The user may not send there. */
    FORBIDDEN,
    /** The broker's journal has no room for such a message, and never will. */
    TOO_LARGE,
    /** The broker refused this delivery for another reason, such as an interceptor of its own. */
    REFUSED,
    /** Time was up: without credit, or without an answer. */
    TIMED_OUT,
    /** Nobody knows: the connection or the link ended first. */
    LOST
  }
}
