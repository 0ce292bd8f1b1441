package com.babelqueue.connect.broker.pulsar;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.Causes;
import io.netty.handler.ssl.SslClosedEngineException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pulsar.client.api.PulsarClientException;
import org.jspecify.annotations.Nullable;

/**
 * Classifies Pulsar's failures as outages or as misconfigurations of a named setting.
 *
 * <p>Once the settings have worked, a failure that may be temporary (an expired certificate, a
 * subscription still held by the previous session) is an outage. Error messages quote only the
 * broker's errors about topics and subscriptions. {@link SendRefusal} classifies failures that
 * affect only one message or topic. Thread-safe.
 */
public final class PulsarFailures {
  /**
   * Matches the error code at the end of the OAuth 2 plugin's error message: a code from RFC 6749,
   * section 5.2, or Auth0's {@code access_denied}.
   */
  private static final Pattern OAUTH2_REFUSAL =
      Pattern.compile(
          "\\((invalid_\\w+|unauthorized_client|unsupported_grant_type|access_denied)\\)$");

  /** Netty's native transport gives a reset's number, and its text in the system's language. */
  private static final Pattern CLOSED =
      Pattern.compile("Connection (already closed|reset)|error\\(-104\\)");

  private final PulsarSettings settings;
  private final String topicsKey;
  private final @Nullable String subscriptionTypeKey;

  /** Whether the settings have been seen to work; set by the task's thread, read by any. */
  private volatile boolean proven;

  PulsarFailures(PulsarSettings settings, String topicsKey, @Nullable String subscriptionTypeKey) {
    this.settings = settings;
    this.topicsKey = topicsKey;
    this.subscriptionTypeKey = subscriptionTypeKey;
  }

  /** Whether this is the setting that names the topics. */
  boolean isTopicsKey(@Nullable String setting) {
    return topicsKey.equals(setting);
  }

  /** Records that the settings have worked, so that later ambiguous failures count as outages. */
  public void prove() {
    proven = true;
  }

  /**
   * Classifies a failed call.
   *
   * @param doing the operation that was attempted
   * @param failure the client's exception; null if the client gave none
   */
  public BrokerException judge(String doing, @Nullable Throwable failure) {
    for (Throwable cause : Causes.of(failure)) {
      Optional<BrokerException> judged = judgeOne(doing, cause, failure);
      if (judged.isPresent()) {
        return judged.get();
      }
    }
    Optional<BrokerException> tls = proven ? Optional.empty() : settings.tls().judge(failure);
    if (tls.isPresent()) {
      return tls.get();
    }
    if (Causes.find(failure, UnknownHostException.class).isPresent()) {
      return BrokerException.outage(
          doing + ": the host name in " + PulsarSettings.SERVICE_URL + " is unknown", failure);
    }
    if (settings.proxyUrl() != null && isClosedConnection(failure)) {
      return BrokerException.outage(
          doing
              + ": the connection through "
              + PulsarSettings.PROXY_URL
              + " was closed; check the proxy's route to the broker",
          failure);
    }
    String name = failure == null ? "" : " (" + failure.getClass().getSimpleName() + ")";
    return BrokerException.outage(doing + name, failure);
  }

  /** Whether the peer closed or reset a connection before it was ready. */
  private static boolean isClosedConnection(@Nullable Throwable failure) {
    return Causes.of(failure).stream()
        .anyMatch(cause ->
            cause instanceof ClosedChannelException
                || cause instanceof SslClosedEngineException
                || CLOSED.matcher(String.valueOf(cause.getMessage())).find());
  }

  private Optional<BrokerException> judgeOne(
      String doing, Throwable cause, @Nullable Throwable failure) {
    if (cause instanceof PulsarClientException.AuthenticationException
        || cause instanceof PulsarClientException.GettingAuthenticationDataException
        || cause instanceof PulsarClientException.UnsupportedAuthenticationException) {
      return judgeAuthentication(doing, String.valueOf(cause.getMessage()), failure);
    }
    if (cause instanceof PulsarClientException.AuthorizationException) {
      return blame(
          settings.credentialKey(),
          doing + ": these credentials lack the permission for this operation",
          failure);
    }
    if (SendRefusal.isOfTopic(cause)) {
      return blame(topicsKey, doing + ": " + topicFault(cause), failure);
    }
    if (cause instanceof PulsarClientException.InvalidServiceURL) {
      return blame(
          PulsarSettings.SERVICE_URL.key(), "Pulsar's client cannot parse this URL", failure);
    }
    if (subscriptionTypeKey == null && cause instanceof PulsarClientException.NotAllowedException) {
      return blame(
          topicsKey,
          doing
              + ": the cluster's policies forbid this operation; check the topic's and the namespace's policies",
          failure);
    }
    if (subscriptionTypeKey != null && isRefusedSubscription(cause)) {
      return proven
          ? Optional.of(
              BrokerException.outage(
                  doing + ": the subscription is taken by another consumer", failure))
          : blame(
              subscriptionTypeKey,
              doing
                  + ": the subscription is in use and does not allow another consumer of this type; check the subscription's other consumers and their subscription type",
              failure);
    }
    return Optional.empty();
  }

  /**
   * Classifies an authentication failure by its text, since the OAuth 2 plugin throws one exception
   * type for everything, without a cause.
   */
  private Optional<BrokerException> judgeAuthentication(
      String doing, String message, @Nullable Throwable failure) {
    String key = settings.credentialKey();
    if (message.startsWith("Unable to read private key")) {
      // The rest of the text may quote the key.
      return blame(
          key,
          "the OAuth 2 privateKey cannot be read; check the privateKey URL and the JSON that it points to",
          null);
    }
    if (!message.startsWith("Unable to obtain an access token")
        && !message.startsWith("Unable to retrieve OAuth 2.0")) {
      return blame(key, "the cluster does not accept the credentials", failure);
    }
    Matcher refusal = OAUTH2_REFUSAL.matcher(message);
    return refusal.find()
        ? blame(
            key,
            "the identity provider does not accept the client ("
                + refusal.group(1)
                + "); check the client's id, secret, audience and scope",
            failure)
        : Optional.of(
            BrokerException.outage(
                doing
                    + ": the identity provider in "
                    + key
                    + " gave no valid response; check issuerUrl, and that the provider's certificate is trusted (trustCertsFilePath)",
                failure));
  }

  private static String topicFault(Throwable cause) {
    if (cause instanceof PulsarClientException.TopicTerminatedException) {
      return "the topic was terminated";
    }
    return cause instanceof PulsarClientException.IncompatibleSchemaException
        ? "the topic's schema does not accept messages without a schema; a sink needs pulsar.schema.validation=true"
        : "there is no such topic";
  }

  private static boolean isRefusedSubscription(Throwable cause) {
    return cause instanceof PulsarClientException.ConsumerBusyException
        || cause instanceof PulsarClientException.ConsumerAssignException
        || cause instanceof PulsarClientException.NotAllowedException;
  }

  private static Optional<BrokerException> blame(
      String key, String text, @Nullable Throwable failure) {
    return Optional.of(BrokerException.misconfigured(key, text, failure));
  }
}
