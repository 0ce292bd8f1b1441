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
import org.jspecify.annotations.Nullable;

/**
 * RabbitMQ's failure table: which failures time can cure, and which setting to change for the
 * others.
 *
 * <p>Messages carry what the broker said, which names queues and virtual hosts, and never what was
 * sent to it. Stateless; for any thread.
 */
public final class RabbitMqFailures {
  /** AMQP's numbers for basic.consume. */
  private static final int BASIC = 60;

  private static final int CONSUME = 20;

  /** How RabbitMQ begins a reply with that code; other brokers have it for missing queues only. */
  private static final String NOT_FOUND = "NOT_FOUND - ";

  private final RabbitMqSettings settings;

  RabbitMqFailures(RabbitMqSettings settings) {
    this.settings = settings;
  }

  /**
   * Judges a failed attempt to connect and log in.
   *
   * @param unproven whether these settings never worked so far: only then is a certificate that
   *     does not fit their fault. What no broker has said, such as that a host is unknown, never is
   */
  BrokerException connecting(Exception failure, boolean unproven) {
    Optional<Refusal> refusal = Refusal.in(failure);
    if (Causes.find(failure, AuthenticationFailureException.class).isPresent()
        || refusal.filter(r -> r.code() == AMQP.ACCESS_REFUSED).isPresent()) {
      return BrokerException.misconfigured(
          settings.passwordKey(), "the broker refuses user, password or token", failure);
    }
    if (refusal.filter(r -> r.code() == AMQP.NOT_ALLOWED && !r.says("limit")).isPresent()) {
      return BrokerException.misconfigured(
          settings.virtualHostKey(),
          refusal.orElseThrow().text()
              + "; correct the virtual host, or create it and give the user permissions in it",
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
          "the broker ended the connection during login; the user or password in "
              + settings.passwordKey()
              + " may be wrong",
          failure);
    }
    return outage("cannot connect to the broker given by " + settings.addressKey(), failure);
  }

  /**
   * Judges a failed look for a queue, its declaration, or a failed attempt to consume from it.
   *
   * @param queueSetting the key that names the queue
   * @param declarationSetting the key to blame when the queue is there with other properties
   */
  public BrokerException queue(
      String queue, String queueSetting, String declarationSetting, Throwable failure) {
    Refusal refusal = Refusal.in(failure).orElse(Refusal.NONE);
    String what = "queue " + queue + ": " + refusal.text();
    if (refusal.says("Feature `transient_nonexcl_queues` is deprecated")) {
      // From 4.3 on RabbitMQ refuses these by default, and calls it an internal error.
      return BrokerException.misconfigured(QueueDeclaration.DURABLE.key(), what, failure);
    }
    return switch (refusal.code()) {
      case AMQP.NOT_FOUND ->
          // A cluster has this code, in many wordings, for a queue whose node is unavailable.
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

  /** The same, where {@link QueueDeclaration#DECLARE} says what properties it has. */
  public BrokerException queue(String queue, String queueSetting, Throwable failure) {
    return queue(queue, queueSetting, QueueDeclaration.DECLARE.key(), failure);
  }

  /**
   * Judges the end of a channel that messages are consumed on. It may be the answer to an attempt
   * to consume that was not waited for.
   *
   * @param queues those of the channel; the others as for {@link #queue}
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

  /** The outage that the end of a consuming channel is, with what is known of its cause. */
  public BrokerException closed(ShutdownSignalException signal) {
    return receiving("the channel was closed", signal);
  }

  /** Like {@link #inUse}, on a channel that has had a consumer. */
  public BrokerException receiving(String doing, Throwable failure) {
    return withDeliveryHint(inUse(doing, failure));
  }

  /** A delivery may end the connection at any moment, so any call can be the one that notices. */
  public static BrokerException withDeliveryHint(BrokerException judged) {
    if (!judged.isRetriable()
        || Refusal.in(judged).orElse(Refusal.NONE).code() != AMQP.INTERNAL_ERROR) {
      return judged;
    }
    return BrokerException.outage(
        judged.getMessage()
            + ". RabbitMQ's log has the cause; if this repeats, it may be a message that was"
            + " published over AMQP 1.0 with a uuid or char property, which RabbitMQ cannot"
            + " deliver over AMQP 0-9-1",
        judged.getCause());
  }

  /**
   * Judges a failed attempt to consume from a queue that is known to be a stream. Its arguments are
   * valid, so a failed precondition means that the connection's node has no running replica.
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

  /** Whether a failure that {@link #stream} has judged may not occur on another node. */
  public static boolean lacksReplica(Throwable failure) {
    return Causes.find(failure, ShutdownSignalException.class)
        .filter(
            signal ->
                signal.getReason() instanceof AMQP.Channel.Close close
                    && close.getReplyCode() == AMQP.PRECONDITION_FAILED
                    && close.getClassId() == BASIC
                    && close.getMethodId() == CONSUME)
        .isPresent();
  }

  private BrokerException accessRefused(
      Refusal refusal, String queueSetting, String what, Throwable failure) {
    if (refusal.says("exclusive use")) {
      return BrokerException.unavailable(what, failure);
    }
    return BrokerException.unusable(
        refusal.says("reserved prefix") ? queueSetting : settings.usernameKey(), what, failure);
  }

  /**
   * Judges a failed look for an exchange.
   *
   * @param exchangeSetting the key that names the exchange
   */
  public BrokerException exchange(String exchange, String exchangeSetting, Throwable failure) {
    Refusal refusal = Refusal.in(failure).orElse(Refusal.NONE);
    String what = "exchange " + exchange + ": " + refusal.text();
    return switch (refusal.code()) {
      case AMQP.NOT_FOUND, AMQP.PRECONDITION_FAILED, AMQP.COMMAND_INVALID, AMQP.NOT_ALLOWED ->
          BrokerException.unusable(exchangeSetting, what, failure);
      case AMQP.ACCESS_REFUSED -> BrokerException.unusable(settings.usernameKey(), what, failure);
      default -> outage("cannot look for exchange " + exchange, failure);
    };
  }

  /**
   * Whether a declaration was refused because what is there differs, but not in this.
   *
   * @param argument a property's name, such as {@code type}
   */
  public static boolean differsElsewhere(Throwable failure, String argument) {
    return unmet(failure)
        // RabbitMQ 4 refuses an exchange type that it does not know with the same code.
        .filter(said -> said.contains("inequivalent arg '"))
        .filter(said -> !said.contains("inequivalent arg '" + argument + "'"))
        .isPresent();
  }

  /**
   * Whether the broker closed the connection over a new queue of a type that it has disabled, as
   * with {@code queue_types.classic.enabled=false}.
   */
  public static boolean isQueueTypeDisabled(Throwable failure) {
    return Refusal.in(failure)
        .filter(refusal -> refusal.code() == AMQP.INTERNAL_ERROR)
        // Without the type, the same words mean that the queue's node is down.
        .filter(refusal -> refusal.says("Cannot declare a queue '") && refusal.says(" of type '"))
        .isPresent();
  }

  /** Whether the broker closed a publishing channel over a message's frames or properties. */
  public static boolean isMalformed(Throwable failure) {
    return switch (Refusal.in(failure).orElse(Refusal.NONE).code()) {
      case AMQP.FRAME_ERROR, AMQP.SYNTAX_ERROR, AMQP.PRECONDITION_FAILED -> true;
      default -> false;
    };
  }

  /** Whether the broker knows no queue or exchange of the name it was given. */
  public static boolean isMissing(Throwable failure) {
    return Refusal.in(failure)
        .filter(refusal -> refusal.code() == AMQP.NOT_FOUND)
        .map(Refusal::text)
        .filter(text -> text.startsWith(NOT_FOUND + "no ") || !text.startsWith(NOT_FOUND))
        .isPresent();
  }

  /**
   * What the broker said when it refused a request for its arguments, or for what is there already.
   *
   * @return empty when it said something else
   */
  public static Optional<String> unmet(Throwable failure) {
    return Refusal.in(failure)
        .filter(refusal -> refusal.code() == AMQP.PRECONDITION_FAILED)
        .map(Refusal::text);
  }

  /**
   * Judges the end of a channel that messages are published on.
   *
   * @param destinationSetting the key that says where messages go
   * @param fixed whether it names one place for all of them; a missing one is then a mistake, and
   *     otherwise one that has just been deleted, as the next look for it finds out
   */
  public BrokerException publishing(String destinationSetting, boolean fixed, Throwable failure) {
    Refusal refusal = Refusal.in(failure).orElse(Refusal.NONE);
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
   * The user's setting, and what the broker said when it closed a channel because the user may not
   * publish something: it names the exchange, and the routing key where that is at fault.
   *
   * @return empty when the channel was closed for anything else
   */
  public Optional<String> forbidden(Throwable failure) {
    return Refusal.in(failure)
        .filter(refusal -> refusal.code() == AMQP.ACCESS_REFUSED)
        .map(refusal -> settings.usernameKey() + ": " + refusal.text());
  }

  /**
   * The largest message in bytes that the broker is set to take, as it says when it closes a
   * channel for a larger one; AMQP has no way to ask for it.
   *
   * @return empty when the channel was closed for anything else
   */
  public static OptionalLong largestMessage(Throwable failure) {
    return Refusal.in(failure)
        .filter(refusal -> refusal.code() == AMQP.PRECONDITION_FAILED)
        .map(refusal -> refusal.numberAfter("larger than configured max size "))
        .orElse(OptionalLong.empty());
  }

  /**
   * Judges a failure while a channel was in use. All of them pass: the broker closes a channel for
   * what a new one does not suffer from, such as deliveries that were unsettled for too long
   * (consumer_timeout).
   *
   * @param doing what was attempted
   */
  public BrokerException inUse(String doing, @Nullable Throwable failure) {
    return outage(doing, failure);
  }

  /** Opens a channel. The client returns null at the broker's limit, which is an outage here. */
  public Channel channelOf(Connection connection) throws IOException, BrokerException {
    Channel channel = connection.createChannel();
    if (channel == null) {
      throw inUse("the broker allows no further channel", null);
    }
    return channel;
  }

  private static BrokerException outage(String doing, @Nullable Throwable failure) {
    String said = Refusal.in(failure).map(r -> ": " + r.text()).orElseGet(() -> name(failure));
    return BrokerException.outage(doing + said, failure);
  }

  /** Why the client gave up. Only a malformed frame's text is known to hold nothing but sizes. */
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
   * What the broker said when it closed a channel or a connection.
   *
   * @param code AMQP's reply code
   * @param text the broker's words
   */
  private record Refusal(int code, String text) {
    static final Refusal NONE = new Refusal(0, "no answer");

    /** A code that Qpid uses and AMQP 0-9-1 does not define. */
    static final int INVALID_ARGUMENT = 542;

    /** How the broker says that what it asks about rights, such as LDAP, had no answer. */
    private static final String UNJUDGED = " returned an error: ";

    /** Fewer than the longest long has. */
    private static final int MAX_DIGITS = 18;

    static Optional<Refusal> in(@Nullable Throwable failure) {
      return Causes.find(failure, ShutdownSignalException.class)
          .map(ShutdownSignalException::getReason)
          .flatMap(Refusal::of);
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

    /** A right is not missing where nobody could tell, as with a token that has expired. */
    private static Refusal of(int code, String text) {
      return new Refusal(text.contains(UNJUDGED) ? AMQP.CONNECTION_FORCED : code, text);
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
