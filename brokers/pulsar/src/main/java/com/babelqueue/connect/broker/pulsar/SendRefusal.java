package com.babelqueue.connect.broker.pulsar;

import com.babelqueue.connect.broker.Causes;
import java.util.Locale;
import java.util.Optional;
import org.apache.pulsar.client.api.PulsarClientException;
import org.jspecify.annotations.Nullable;

/**
 * Why Pulsar refused a send or a producer, for failures that affect only one message or topic.
 * {@link PulsarFailures#judge} classifies failures of the whole connection.
 */
public enum SendRefusal {
  /** The message or its batch exceeds the cluster's size limit. */
  TOO_LARGE,

  /** The message's delay exceeds the cluster's maximum (DLY-2). */
  DELAY,

  /** The topic is missing or terminated, has an invalid name, or has an incompatible schema. */
  DESTINATION,

  /** The client lacks the permission to send to the topic. */
  FORBIDDEN,

  /**
   * The topic's backlog quota or producer limit is reached, or it has an exclusive producer. This
   * is transient.
   */
  QUOTA,

  /** The topic's policies forbid the send or the producer for another reason. */
  NOT_ALLOWED;

  /**
   * Classifies a failure, including its causes.
   *
   * @param failure the exception from the client or from {@link PulsarClients#await}
   * @return empty for a failure of the whole connection
   */
  public static Optional<SendRefusal> of(Throwable failure) {
    for (Throwable cause : Causes.of(failure)) {
      SendRefusal refusal = ofOne(cause);
      if (refusal != null) {
        return Optional.of(refusal);
      }
    }
    return Optional.empty();
  }

  private static @Nullable SendRefusal ofOne(Throwable cause) {
    if (cause instanceof PulsarClientException.InvalidMessageException) {
      return TOO_LARGE;
    }
    if (cause instanceof PulsarClientException.NotAllowedException) {
      return ofPolicy(String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT));
    }
    if (isOfTopic(cause)) {
      return DESTINATION;
    }
    if (cause instanceof PulsarClientException.AuthorizationException) {
      return FORBIDDEN;
    }
    return cause instanceof PulsarClientException.ProducerBlockedQuotaExceededException
            || cause instanceof PulsarClientException.ProducerBlockedQuotaExceededError
            || cause instanceof PulsarClientException.ProducerBusyException
            || cause instanceof PulsarClientException.ProducerFencedException
        ? QUOTA
        : null;
  }

  /**
   * Classifies a policy violation by its text, since the cluster has one error code for all
   * policies.
   */
  private static SendRefusal ofPolicy(String message) {
    if (message.contains("message size")) {
      return TOO_LARGE;
    }
    return message.contains("delay") ? DELAY : NOT_ALLOWED;
  }

  /**
   * Whether the topic is at fault: missing, terminated, misnamed or with an incompatible schema.
   */
  static boolean isOfTopic(Throwable cause) {
    return cause instanceof PulsarClientException.TopicDoesNotExistException
        || cause instanceof PulsarClientException.NotFoundException
        || cause instanceof PulsarClientException.InvalidTopicNameException
        || cause instanceof PulsarClientException.TopicTerminatedException
        || cause instanceof PulsarClientException.IncompatibleSchemaException;
  }
}
