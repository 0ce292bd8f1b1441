package com.babelqueue.connect.broker.servicebus;

import static com.babelqueue.connect.broker.Causes.find;

import com.azure.core.amqp.exception.AmqpErrorCondition;
import com.azure.core.amqp.exception.AmqpException;
import com.azure.core.amqp.exception.SessionErrorContext;
import com.azure.core.exception.ClientAuthenticationException;
import com.azure.core.exception.HttpResponseException;
import com.azure.core.http.HttpResponse;
import com.azure.messaging.servicebus.ServiceBusException;
import com.azure.messaging.servicebus.ServiceBusFailureReason;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.servicebus.internal.LinkDeadlines;
import com.babelqueue.connect.broker.servicebus.internal.SdkInternals;
import com.babelqueue.connect.broker.tls.TlsFault;
import com.microsoft.aad.msal4j.MsalServiceException;
import java.net.HttpURLConnection;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Judges what the Service Bus SDK throws: which failures pass by themselves, which one a person has
 * to cure, and by which setting. It goes by AMQP conditions, and by the link that failed. Where one
 * condition has several causes, callers probe first; the wording of an error is the last resort.
 * Immutable; for any thread.
 */
public final class ServiceBusFailures {
  /** What befalls single messages, and nobody else. */
  private static final Set<ServiceBusFailureReason> OF_A_MESSAGE =
      Set.of(
          ServiceBusFailureReason.MESSAGE_LOCK_LOST,
          ServiceBusFailureReason.MESSAGE_NOT_FOUND,
          ServiceBusFailureReason.SESSION_LOCK_LOST);

  /** How Service Bus calls what a message to an entity with sessions lacks. */
  private static final String SESSION_ID = "SessionId";

  /** Named beside the session id where messages of a batch belong to different partitions. */
  private static final String MESSAGE_ID = "MessageId";

  /** Time-outs and throttling among the statuses that blame the caller. */
  private static final Set<Integer> PASSING_STATUS = Set.of(408, 429);

  /** The node that checks tokens; its refusal is about the credentials, not about an entity. */
  private static final String TOKEN_NODE = "$cbs";

  /** How Service Bus calls a right, such as Send, where it misses one. */
  private static final String RIGHT = "claim";

  private final ServiceBusSettings settings;
  private final String entitySetting;
  private final String sessionsSetting;

  /**
   * @param settings tell which credentials are in use, and so which key to blame
   * @param entitySetting the key that names queues, subscriptions or topics
   * @param sessionsSetting the key that says whether, or with which, sessions they are used
   */
  public ServiceBusFailures(
      ServiceBusSettings settings, String entitySetting, String sessionsSetting) {
    this.settings = settings;
    this.entitySetting = entitySetting;
    this.sessionsSetting = sessionsSetting;
  }

  /**
   * Judges a failure.
   *
   * @param attempted what was tried and against which entity, as the subject of a sentence, such as
   *     {@code "receiving from orders"}
   * @param failure what the SDK threw, in however many wrappings
   */
  public BrokerException of(String attempted, @Nullable Throwable failure) {
    String said = attempted + " failed: " + describe(failure);
    if (status(failure) == HttpURLConnection.HTTP_PROXY_AUTH) {
      return HttpProxy.refusedLogin(
          ", and start the worker with -Djdk.http.auth.tunneling.disabledSchemes= so that Java sends them",
          failure);
    }
    // Only the default credential chain wraps what Entra answers.
    if (find(failure, ClientAuthenticationException.class).isPresent()
        || find(failure, MsalServiceException.class).isPresent()) {
      return isRefusedLogin(failure)
          ? BrokerException.misconfigured(
              EntraLogin.keyOfCode(said).orElseGet(settings::loginKey), said, failure)
          : BrokerException.outage(said, failure);
    }
    if (isNotAllowed(failure)) {
      // A receiver of the wrong kind, or of an entity that forwards its messages and gives none.
      boolean ofSessions = reason(failure).toLowerCase(Locale.ROOT).contains("session");
      return BrokerException.unusable(ofSessions ? sessionsSetting : entitySetting, said, failure);
    }
    Optional<TlsFault> tls = TlsFault.in(failure);
    if (tls.isPresent()) {
      return BrokerException.misconfigured(
          settings.addressKey(), attempted + " failed: " + tls.get().describe(), failure);
    }
    if (isUnknownHost(failure)) {
      return BrokerException.outage(
          attempted + " failed: the host name is unknown; check " + settings.addressKey(), failure);
    }
    return judge(attempted, said, failure);
  }

  /**
   * The same for a receiver's link to an entity that could be peeked. That rules out an entity that
   * forwards, so a link that is not allowed is of the wrong kind.
   */
  public BrokerException ofReceiver(String attempted, Throwable failure) {
    return isNotAllowed(failure)
        ? BrokerException.unusable(
            sessionsSetting, attempted + " failed: " + describe(failure), failure)
        : of(attempted, failure);
  }

  /**
   * Whether Microsoft Entra, or the namespace's management, has answered and refused. Where it, or
   * a machine's own service for managed identities, does not answer, the SDK speaks of credentials
   * as well.
   */
  private static boolean isRefusedLogin(@Nullable Throwable failure) {
    int status = status(failure);
    return status >= 400 && status < 500 && !PASSING_STATUS.contains(status);
  }

  /** Of the HTTP response; 0 without one. */
  private static int status(@Nullable Throwable failure) {
    return find(failure, MsalServiceException.class)
        .map(MsalServiceException::statusCode)
        .or(
            () ->
                find(failure, HttpResponseException.class)
                    .map(HttpResponseException::getResponse)
                    .map(HttpResponse::getStatusCode))
        .orElse(0);
  }

  private BrokerException judge(String attempted, String said, @Nullable Throwable failure) {
    Optional<AmqpException> amqp = find(failure, AmqpException.class);
    AmqpErrorCondition condition = amqp.map(AmqpException::getErrorCondition).orElse(null);
    if (condition == AmqpErrorCondition.UNAUTHORIZED_ACCESS) {
      // A role may be granted for some entities only.
      return lacksPermission(amqp.get())
          ? BrokerException.unusable(settings.addressKey(), said, failure)
          : BrokerException.misconfigured(settings.addressKey(), said, failure);
    }
    if (condition == AmqpErrorCondition.NOT_FOUND && !amqp.get().isTransient()) {
      return BrokerException.unusable(
          entitySetting,
          attempted
              + " failed: the entity could not be found. A source needs a queue or TOPIC/subscriptions/NAME, and a sink a queue or topic",
          failure);
    }
    // Throttling, quotas, disabled entities and time-outs end without a change of settings.
    return BrokerException.outage(said, failure);
  }

  /** Whether the credentials are good, but not for this entity. */
  private static boolean lacksPermission(AmqpException refusal) {
    return (refusal.getContext() instanceof SessionErrorContext link
            && !String.valueOf(link.getEntityPath()).contains(TOKEN_NODE))
        || reason(refusal).contains(RIGHT);
  }

  /**
   * Why a single message could not be settled or renewed.
   *
   * @return empty when the failure is not the message's own
   */
  public static Optional<String> ofMessage(@Nullable Throwable failure) {
    return find(failure, ServiceBusException.class)
        .map(ServiceBusException::getReason)
        .filter(OF_A_MESSAGE::contains)
        .map(ServiceBusFailureReason::toString);
  }

  /** Whether an entity is not made for what was tried; the SDK has a type of Java's own for it. */
  static boolean isNotAllowed(@Nullable Throwable failure) {
    return find(failure, UnsupportedOperationException.class).isPresent();
  }

  /**
   * Whether Service Bus ended a wait for a session and gave none. It may do so at any time, and
   * always does while it is upgraded; the connection is as good as before.
   */
  public static boolean isWithoutSession(@Nullable Throwable failure) {
    return find(failure, AmqpException.class)
        .filter(
            amqp ->
                amqp.getErrorCondition() == AmqpErrorCondition.LINK_DETACH_FORCED
                    || SdkInternals.isClosedWithoutSession(amqp))
        .isPresent();
  }

  /** Whether another receiver holds the session that was asked for. */
  static boolean isSessionTaken(Throwable failure) {
    return is(AmqpErrorCondition.SESSION_CANNOT_BE_LOCKED, failure);
  }

  /** Whether the wording of a refused send says that a session id is missing; the last resort. */
  public static boolean namesMissingSession(Throwable failure) {
    String reason = reason(failure);
    return reason.contains(SESSION_ID) && !reason.contains(MESSAGE_ID);
  }

  /** Whether the namespace asks for fewer calls, which is no reason to leave its connection. */
  public static boolean isThrottling(@Nullable Throwable failure) {
    return is(AmqpErrorCondition.SERVER_BUSY_ERROR, failure);
  }

  /** Whether one entity gives nothing for now, since it is throttled or somebody disabled it. */
  public static boolean isOfEntity(@Nullable Throwable failure) {
    return isThrottling(failure) || is(AmqpErrorCondition.ENTITY_DISABLED_ERROR, failure);
  }

  /** Whether a request that opens a link got no response in time. */
  public static boolean isUnanswered(Throwable failure) {
    return find(failure, LinkDeadlines.NoResponseException.class).isPresent();
  }

  private static boolean is(AmqpErrorCondition condition, @Nullable Throwable failure) {
    return find(failure, AmqpException.class)
        .filter(amqp -> amqp.getErrorCondition() == condition)
        .isPresent();
  }

  /** Says what a send that failed means for its messages. */
  public static Undelivered undelivered(Throwable failure) {
    if (isNotAllowed(failure)) {
      return Undelivered.NOT_ALLOWED;
    }
    Optional<AmqpException> amqp = find(failure, AmqpException.class);
    if (amqp.isEmpty() && find(failure, IllegalArgumentException.class).isPresent()) {
      // The SDK could not encode a message, such as one with half a character in a field.
      return Undelivered.INVALID;
    }
    AmqpErrorCondition condition = amqp.map(AmqpException::getErrorCondition).orElse(null);
    if (condition == null) {
      return Undelivered.LOST;
    }
    return switch (condition) {
      case LINK_PAYLOAD_SIZE_EXCEEDED -> Undelivered.TOO_LARGE;
      case ARGUMENT_ERROR, ARGUMENT_OUT_OF_RANGE_ERROR -> Undelivered.INVALID;
      case RESOURCE_LIMIT_EXCEEDED -> Undelivered.FULL;
      case ENTITY_DISABLED_ERROR -> Undelivered.DISABLED;
      case SERVER_BUSY_ERROR -> Undelivered.BUSY;
      case UNAUTHORIZED_ACCESS ->
          lacksPermission(amqp.get()) ? Undelivered.FORBIDDEN : Undelivered.LOST;
      case NOT_FOUND -> amqp.get().isTransient() ? Undelivered.LOST : Undelivered.NO_ENTITY;
      default -> Undelivered.LOST;
    };
  }

  static boolean isUnknownHost(@Nullable Throwable failure) {
    return find(failure, UnknownHostException.class).isPresent()
        || find(failure, UnresolvedAddressException.class).isPresent();
  }

  /** What Service Bus or the SDK said, without the tracking data, which holds the entity's name. */
  public static String reason(@Nullable Throwable failure) {
    return describe(failure).replaceFirst(",? ?(Reference:|TrackingId:|errorContext\\[).*", "");
  }

  /** The first line of the innermost error of the SDK. */
  private static String describe(@Nullable Throwable failure) {
    Throwable telling =
        find(failure, AmqpException.class)
            .map(Throwable.class::cast)
            .or(() -> find(failure, UnsupportedOperationException.class))
            .or(() -> find(failure, ServiceBusException.class))
            .orElse(failure);
    if (telling == null) {
      return "no answer";
    }
    String text = telling.getMessage();
    return text == null || text.isBlank()
        ? telling.getClass().getSimpleName()
        : text.lines().findFirst().orElse("");
  }

  /** What became of messages that were not confirmed. */
  public enum Undelivered {
    /** Larger than the entity takes. */
    TOO_LARGE,
    /** The entity does not take it: it may lack a session id, or mix partitions. */
    NOT_ALLOWED,
    /** A field holds what Service Bus does not take. */
    INVALID,
    /** The entity holds as much as it may. */
    FULL,
    /** Somebody has disabled the entity, or sending to it. */
    DISABLED,
    /** The namespace has too much to do. */
    BUSY,
    /** There is no such entity. */
    NO_ENTITY,
    /** The credentials are good, but not for sending to this entity. */
    FORBIDDEN,
    /** Nobody knows, or the reason lies in none of the messages. */
    LOST
  }
}
