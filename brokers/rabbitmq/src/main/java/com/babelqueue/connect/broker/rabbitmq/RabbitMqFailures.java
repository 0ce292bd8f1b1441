package com.babelqueue.connect.broker.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.Causes;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ChannelContinuationTimeoutException;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MalformedFrameException;
import com.rabbitmq.client.Method;
import com.rabbitmq.client.PossibleAuthenticationFailureException;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Classifies RabbitMQ's failures as outages or as misconfigurations of a named setting.
 *
 * <p>Error messages may quote the broker's reply, which names queues and virtual hosts, but never
 * the data sent to the broker. Stateless; for any thread.
 */
public final class RabbitMqFailures {
  /** AMQP's class and method ids for basic.consume. */
  private static final int BASIC = 60;

  private static final int CONSUME = 20;

  /**
   * The prefix of RabbitMQ's 404 replies. A 404 without it is from another AMQP broker, and always
   * means a missing queue.
   */
  private static final String NOT_FOUND = "NOT_FOUND - ";

  private static final Pattern EXCLUSIVE_USE =
      Pattern.compile("queue '(.*)' in vhost '.*' in exclusive use");

  private final RabbitMqSettings settings;

  RabbitMqFailures(RabbitMqSettings settings) {
    this.settings = settings;
  }

  /**
   * Classifies a failure to connect or authenticate. A failure without a broker's response, such as
   * an unknown host, is an outage.
   *
   * @param unproven whether these settings have never worked; only then is a certificate error a
   *     misconfiguration
   */
  BrokerException connecting(Exception failure, boolean unproven) {
    Optional<Refusal> refusal = Refusal.in(failure);
    if (Causes.find(failure, AuthenticationFailureException.class).isPresent()
        || Refusal.in(failure, AMQP.ACCESS_REFUSED).isPresent()) {
      return BrokerException.misconfigured(
          settings.passwordKey(),
          "authentication failed; check the user name and the password or token",
          failure);
    }
    if (refusal.filter(r -> r.code() == AMQP.NOT_ALLOWED && !r.says("limit")).isPresent()) {
      return BrokerException.misconfigured(
          settings.virtualHostKey(),
          refusal.orElseThrow().text()
              + "; correct the virtual host, or create it and give the user permissions in that virtual host",
          failure);
    }
    Optional<BrokerException> tls = unproven ? settings.tls().judge(failure) : Optional.empty();
    if (tls.isPresent()) {
      return tls.get();
    }
    if (Causes.find(failure, UnknownHostException.class).isPresent()) {
      return outage("the host name in " + settings.addressKey() + " is unknown", failure);
    }
    if (Causes.find(failure, PossibleAuthenticationFailureException.class).isPresent()) {
      return outage(
          "the broker closed the connection during authentication; the user or password in "
              + settings.passwordKey()
              + " may be wrong",
          failure);
    }
    return outage("cannot connect to the broker given by " + settings.addressKey(), failure);
  }

  /**
   * Classifies a failure to check, declare or consume from a queue.
   *
   * @param queueSetting the key that names the queue
   * @param declarationSetting the key to blame if the queue exists with other properties
   */
  public BrokerException queue(
      String queue, String queueSetting, String declarationSetting, Throwable failure) {
    Refusal refusal = Refusal.orNone(failure);
    String what = "queue " + queue + ": " + refusal.text();
    if (refusal.says("Feature `transient_nonexcl_queues` is deprecated")) {
      // RabbitMQ 4.3 and later refuse transient non-exclusive queues by default, with an internal
      // error.
      return BrokerException.misconfigured(QueueDeclaration.DURABLE.key(), what, failure);
    }
    return switch (refusal.code()) {
      case AMQP.NOT_FOUND ->
          // A cluster also uses this code, with various texts, for a queue whose node is
          // unavailable.
          isMissing(failure)
              ? BrokerException.unusable(queueSetting, what, failure)
              : BrokerException.unavailable(what, failure);
      case AMQP.ACCESS_REFUSED -> accessRefused(refusal, queueSetting, what, failure);
      case AMQP.RESOURCE_LOCKED -> BrokerException.unusable(queueSetting, what, failure);
      case AMQP.PRECONDITION_FAILED, AMQP.NOT_IMPLEMENTED, Refusal.INVALID_ARGUMENT ->
          BrokerException.unusable(declarationSetting, what, failure);
      default ->
          // RabbitMQ waits up to a minute for a queue whose node has crashed.
          Causes.find(failure, ChannelContinuationTimeoutException.class).isPresent()
              ? BrokerException.unavailable("queue " + queue + " does not respond", failure)
              : outage("cannot open queue " + queue, failure);
    };
  }

  /**
   * Classifies a queue's failure, blaming {@link QueueDeclaration#DECLARE} for differing
   * properties.
   */
  public BrokerException queue(String queue, String queueSetting, Throwable failure) {
    return queue(queue, queueSetting, QueueDeclaration.DECLARE.key(), failure);
  }

  /**
   * Classifies the closing of a consuming channel, which may be the response to an asynchronous
   * basic.consume.
   *
   * @param queues the channel's queues; for the other parameters see {@link #queue}
   */
  public BrokerException consuming(
      List<String> queues,
      String queueSetting,
      String declarationSetting,
      ShutdownSignalException signal) {
    if (signal.getReason() instanceof AMQP.Channel.Close close
        && close.getClassId() == BASIC
        && close.getMethodId() == CONSUME) {
      for (String queue : queues) {
        if (close.getReplyText().contains("'" + queue + "'")) {
          return queue(queue, queueSetting, declarationSetting, signal);
        }
      }
    }
    return closed(signal);
  }

  /** Returns the outage for a closed consuming channel, with what is known of the cause. */
  public BrokerException closed(ShutdownSignalException signal) {
    return receiving("the channel was closed", signal);
  }

  /** Classifies a consuming channel's failure as an outage; see {@link #withDeliveryHint}. */
  public BrokerException receiving(String doing, Throwable failure) {
    return namingExclusiveQueue(withDeliveryHint(inUse(doing, failure)), Refusal.orNone(failure));
  }

  /**
   * Names a queue that has an exclusive consumer, since no probe notices that. Each attempt to
   * consume closes the other queues' channel, so any of their calls may report it.
   */
  private static BrokerException namingExclusiveQueue(BrokerException judged, Refusal refusal) {
    Matcher exclusive = EXCLUSIVE_USE.matcher(refusal.text());
    return exclusive.find() ? judged.ofQueue(exclusive.group(1)) : judged;
  }

  /**
   * If the broker reported an internal error, adds a hint that an undeliverable AMQP 1.0 message
   * may be the cause. Such a message closes the connection, so any call can fail this way.
   */
  public static BrokerException withDeliveryHint(BrokerException judged) {
    if (!judged.isRetriable() || Refusal.orNone(judged).code() != AMQP.INTERNAL_ERROR) {
      return judged;
    }
    return BrokerException.outage(
        judged.getMessage()
            + ". RabbitMQ's log has the cause; if this repeats, the cause may be a message that was"
            + " published over AMQP 1.0 with a uuid or char property, which RabbitMQ cannot"
            + " deliver over AMQP 0-9-1",
        judged.getCause());
  }

  /**
   * Classifies a failure to consume from a queue that is known to be a stream. The consumer's
   * arguments are known to be valid, so a failed precondition means that the connection's node has
   * no running replica.
   *
   * @param streamSetting the key that names the stream
   */
  public BrokerException stream(String stream, String streamSetting, Throwable failure) {
    return lacksReplica(failure)
        ? BrokerException.unavailable(
            "stream "
                + stream
                + " cannot be read on this node ("
                + unmet(failure).orElse("")
                + "); list a node that has replicas of all of the task's streams in "
                + RabbitMqSettings.ADDRESSES
                + ", or add a replica",
            failure)
        : queue(stream, streamSetting, failure);
  }

  /**
   * Whether consuming from a stream failed for lack of a local replica, so another node may work.
   */
  public static boolean lacksReplica(Throwable failure) {
    return Causes.find(failure, ShutdownSignalException.class)
        .filter(signal ->
            signal.getReason() instanceof AMQP.Channel.Close close
                && close.getReplyCode() == AMQP.PRECONDITION_FAILED
                && close.getClassId() == BASIC
                && close.getMethodId() == CONSUME)
        .isPresent();
  }

  private BrokerException accessRefused(
      Refusal refusal, String queueSetting, String what, Throwable failure) {
    if (refusal.says("exclusive use")) {
      return namingExclusiveQueue(BrokerException.unavailable(what, failure), refusal);
    }
    return BrokerException.unusable(
        refusal.says("reserved prefix") ? queueSetting : settings.usernameKey(), what, failure);
  }

  /**
   * Classifies a failure to check or use an exchange.
   *
   * @param exchangeSetting the key that names the exchange
   */
  public BrokerException exchange(String exchange, String exchangeSetting, Throwable failure) {
    Refusal refusal = Refusal.orNone(failure);
    String what = "exchange " + exchange + ": " + refusal.text();
    return switch (refusal.code()) {
      case AMQP.NOT_FOUND, AMQP.PRECONDITION_FAILED, AMQP.COMMAND_INVALID, AMQP.NOT_ALLOWED ->
          BrokerException.unusable(exchangeSetting, what, failure);
      case AMQP.ACCESS_REFUSED -> BrokerException.unusable(settings.usernameKey(), what, failure);
      default -> outage("cannot check exchange " + exchange, failure);
    };
  }

  /**
   * Whether a declaration was refused because the existing object differs in an argument other than
   * {@code argument}.
   *
   * @param argument a property's name, such as {@code type}
   */
  public static boolean differsElsewhere(Throwable failure, String argument) {
    return unmet(failure)
        // RabbitMQ 4 also responds with PRECONDITION_FAILED to an unknown exchange type.
        .filter(detail -> detail.contains("inequivalent arg '"))
        .filter(detail -> !detail.contains("inequivalent arg '" + argument + "'"))
        .isPresent();
  }

  /**
   * Whether the broker closed the connection because a declared queue's type is disabled, as with
   * {@code queue_types.classic.enabled=false}.
   */
  public static boolean isQueueTypeDisabled(Throwable failure) {
    return Refusal.in(failure, AMQP.INTERNAL_ERROR)
        // Without "of type", the same text means that the queue's node is down.
        .filter(refusal -> refusal.says("Cannot declare a queue '") && refusal.says(" of type '"))
        .isPresent();
  }

  /**
   * Whether the broker closed a publishing channel because of a message's invalid frames or
   * properties.
   */
  public static boolean isMalformed(Throwable failure) {
    return switch (Refusal.orNone(failure).code()) {
      case AMQP.FRAME_ERROR, AMQP.SYNTAX_ERROR, AMQP.PRECONDITION_FAILED -> true;
      default -> false;
    };
  }

  /** Whether the user lacks a permission on the queue or exchange. */
  public static boolean lacksPermission(Throwable failure) {
    return Refusal.in(failure, AMQP.ACCESS_REFUSED)
        .filter(refusal -> refusal.says("access to "))
        .isPresent();
  }

  /** Whether the broker reported that the queue or exchange does not exist. */
  public static boolean isMissing(Throwable failure) {
    return Refusal.in(failure, AMQP.NOT_FOUND)
        .map(Refusal::text)
        .filter(text -> text.startsWith(NOT_FOUND + "no ") || !text.startsWith(NOT_FOUND))
        .isPresent();
  }

  /**
   * Returns the broker's text if it refused a request with PRECONDITION_FAILED; otherwise empty.
   */
  public static Optional<String> unmet(Throwable failure) {
    return Refusal.in(failure, AMQP.PRECONDITION_FAILED).map(Refusal::text);
  }

  /**
   * Classifies the closing of a publishing channel.
   *
   * @param destinationSetting the key that says where messages go
   * @param fixed whether all messages have one destination. If so, a missing destination is a
   *     misconfiguration. With dynamic routing it is an outage: the destination was deleted after
   *     its check, and will be checked again
   */
  public BrokerException publishing(String destinationSetting, boolean fixed, Throwable failure) {
    Refusal refusal = Refusal.orNone(failure);
    String what = "the broker refuses messages: " + refusal.text();
    return switch (refusal.code()) {
      case AMQP.NOT_FOUND ->
          fixed
              ? BrokerException.misconfigured(destinationSetting, what, failure)
              : outage("cannot publish", failure);
      case AMQP.ACCESS_REFUSED ->
          BrokerException.misconfigured(settings.usernameKey(), what, failure);
      case AMQP.PRECONDITION_FAILED ->
          largestMessage(failure).isPresent()
              ? outage("cannot publish", failure)
              : BrokerException.misconfigured(destinationSetting, what, failure);
      default -> outage("the connection was closed", failure);
    };
  }

  /**
   * Describes a publish that was refused for lack of permission. The result has two parts: the key
   * of the user name setting, then the broker's reply. The reply names the exchange and any
   * forbidden routing key.
   *
   * @return empty if the channel was closed for another reason
   */
  public Optional<String> forbidden(Throwable failure) {
    return Refusal.in(failure, AMQP.ACCESS_REFUSED)
        .map(refusal -> settings.usernameKey() + ": " + refusal.text());
  }

  /**
   * Extracts the broker's message size limit in bytes from its refusal of a larger message. AMQP
   * has no way to query it.
   *
   * @return empty if the channel was closed for another reason
   */
  public static OptionalLong largestMessage(Throwable failure) {
    return Refusal.in(failure, AMQP.PRECONDITION_FAILED)
        .map(refusal -> refusal.numberAfter("larger than configured max size "))
        .orElse(OptionalLong.empty());
  }

  /**
   * Classifies a failure of an open channel, always as an outage. A new channel recovers from
   * causes such as deliveries left unsettled beyond consumer_timeout.
   *
   * @param doing what was attempted
   */
  public BrokerException inUse(String doing, @Nullable Throwable failure) {
    return outage(doing, failure);
  }

  /**
   * Opens a channel. The client returns null at the broker's channel limit, which counts as an
   * outage.
   */
  public Channel channelOf(Connection connection) throws IOException, BrokerException {
    Channel channel = connection.createChannel();
    if (channel == null) {
      throw inUse("the broker allows no further channel (channel_max is reached)", null);
    }
    return channel;
  }

  private static BrokerException outage(String doing, @Nullable Throwable failure) {
    String detail = Refusal.in(failure).map(r -> ": " + r.text()).orElseGet(() -> name(failure));
    return BrokerException.outage(doing + detail, failure);
  }

  /**
   * Names the client's exception. The exception's message is added only for a malformed frame,
   * where it holds nothing but sizes.
   */
  private static String name(@Nullable Throwable failure) {
    if (failure == null) {
      return "";
    }
    Throwable cause =
        Causes.find(failure, ShutdownSignalException.class)
            .map(Throwable::getCause)
            .orElse(failure);
    String detail = cause instanceof MalformedFrameException ? ": " + cause.getMessage() : "";
    return " (" + cause.getClass().getSimpleName() + detail + ")";
  }

  /**
   * The broker's reason for closing a channel or connection.
   *
   * @param code AMQP's reply code
   * @param text the reply text
   */
  private record Refusal(int code, String text) {
    static final Refusal NONE = new Refusal(0, "no response");

    /** A reply code that Apache Qpid's broker uses and AMQP 0-9-1 does not define. */
    static final int INVALID_ARGUMENT = 542;

    /**
     * The text by which the broker reports that its authorization backend, such as LDAP, failed.
     */
    private static final String BACKEND_ERROR = " returned an error: ";

    /** The most digits that always fit into a long. */
    private static final int MAX_DIGITS = 18;

    static Optional<Refusal> in(@Nullable Throwable failure) {
      return Causes.find(failure, ShutdownSignalException.class)
          .map(ShutdownSignalException::getReason)
          .flatMap(Refusal::of);
    }

    static Optional<Refusal> in(Throwable failure, int code) {
      return in(failure).filter(refusal -> refusal.code == code);
    }

    static Refusal orNone(Throwable failure) {
      return in(failure).orElse(NONE);
    }

    private static Optional<Refusal> of(Method reason) {
      if (reason instanceof AMQP.Connection.Close close) {
        return Optional.of(of(close.getReplyCode(), close.getReplyText()));
      }
      if (reason instanceof AMQP.Channel.Close close) {
        return Optional.of(of(close.getReplyCode(), close.getReplyText()));
      }
      return Optional.empty();
    }

    /**
     * Treats a failed authorization backend, as with an expired token, as an outage instead of a
     * missing permission.
     */
    private static Refusal of(int code, String text) {
      return new Refusal(text.contains(BACKEND_ERROR) ? AMQP.CONNECTION_FORCED : code, text);
    }

    boolean says(String words) {
      return text.contains(words);
    }

    OptionalLong numberAfter(String words) {
      int from = text.indexOf(words);
      if (from < 0) {
        return OptionalLong.empty();
      }
      from += words.length();
      int to = from;
      while (to < text.length() && to - from < MAX_DIGITS && Character.isDigit(text.charAt(to))) {
        to++;
      }
      return to == from
          ? OptionalLong.empty()
          : OptionalLong.of(Long.parseLong(text.substring(from, to)));
    }
  }
}
