package com.babelqueue.connect.broker.servicebus;

import com.azure.core.amqp.AmqpRetryMode;
import com.azure.core.amqp.AmqpRetryOptions;
import com.azure.core.util.UrlBuilder;
import com.azure.messaging.servicebus.ServiceBusClientBuilder;
import com.azure.messaging.servicebus.ServiceBusClientBuilder.ServiceBusReceiverClientBuilder;
import com.azure.messaging.servicebus.ServiceBusClientBuilder.ServiceBusSessionReceiverClientBuilder;
import com.azure.messaging.servicebus.ServiceBusReceiverAsyncClient;
import com.azure.messaging.servicebus.ServiceBusSenderAsyncClient;
import com.azure.messaging.servicebus.ServiceBusSessionReceiverAsyncClient;
import com.azure.messaging.servicebus.administration.ServiceBusAdministrationAsyncClient;
import com.azure.messaging.servicebus.administration.ServiceBusAdministrationClientBuilder;
import com.azure.messaging.servicebus.administration.models.QueueProperties;
import com.azure.messaging.servicebus.administration.models.TopicProperties;
import com.azure.messaging.servicebus.models.SubQueue;
import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.servicebus.internal.ManagementChannels;
import com.babelqueue.connect.broker.servicebus.internal.SdkInternals;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Builds the SDK's clients from the settings, all on one connection.
 *
 * <p>The clients never settle or renew by themselves: the SDK's own lock renewal ends with its
 * callback, while a message here stays locked until Kafka has it. The connection is made by the
 * first use and closed with the last client. For one thread at a time.
 */
public final class ServiceBusClients {
  /**
   * One, so that a lost link comes back quietly. Beyond that the runtimes try again with a backoff
   * of their own and say so in the log.
   */
  private static final int RETRIES = 1;

  private static final Duration RETRY_DELAY = Duration.ofMillis(250);

  /** The SDK adds four seconds to the delay of some retries and breaks when that is above this. */
  private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(10);

  /** No application's session has this name. */
  private static final String CHECK_SESSION = "babelqueue-connection-check";

  /** How much later than it was asked to Service Bus may end a wait for a session. */
  public static final Duration SESSION_WAIT_MARGIN = Duration.ofMinutes(1);

  /** The response that opens a link may come behind the messages of other links. */
  private static final int TIMEOUTS_OF_A_LINK = 4;

  private final ServiceBusClientBuilder builder;
  private final Duration linkTimeout;

  private ServiceBusClients(ServiceBusClientBuilder builder, Duration timeout) {
    this.builder = builder;
    this.linkTimeout = timeout.multipliedBy(TIMEOUTS_OF_A_LINK);
  }

  /** How long each request that opens a link may take. */
  public Duration linkTimeout() {
    return linkTimeout;
  }

  /**
   * Prepares clients for receiving and for checks, without connecting.
   *
   * @throws BrokerException naming the setting that the SDK cannot read
   */
  public static ServiceBusClients of(ServiceBusSettings settings) throws BrokerException {
    return of(settings, settings.operationTimeout(), RETRIES);
  }

  /**
   * The same for sending. The SDK repeats nothing then: it would wait over four seconds first, and
   * could repeat a send that has arrived.
   *
   * @param timeout for one send
   */
  public static ServiceBusClients forSending(ServiceBusSettings settings, Duration timeout)
      throws BrokerException {
    return of(settings, timeout, 0);
  }

  private static ServiceBusClients of(ServiceBusSettings settings, Duration timeout, int retries)
      throws BrokerException {
    ServiceBusClientBuilder builder =
        SdkInternals.builder()
            .transportType(settings.transport())
            .retryOptions(
                new AmqpRetryOptions()
                    .setMode(AmqpRetryMode.FIXED)
                    .setMaxRetries(retries)
                    .setDelay(RETRY_DELAY)
                    .setMaxDelay(MAX_RETRY_DELAY)
                    .setTryTimeout(timeout));
    settings.proxy().forAmqp().ifPresent(builder::proxyOptions);
    try {
      if (settings.connectionString().isPresent()) {
        return new ServiceBusClients(
            builder.connectionString(settings.connectionString().get()), timeout);
      }
      return new ServiceBusClients(
          builder.credential(settings.namespace().orElse(""), settings.credential()), timeout);
    } catch (IllegalArgumentException e) {
      // Its own text may quote the connection string.
      throw BrokerException.misconfigured(
          settings.addressKey(),
          "the SDK cannot read it (" + e.getClass().getSimpleName() + ")",
          null);
    }
  }

  /**
   * Asks for all queues of the namespace, over HTTPS. The SDK's exceptions are for {@link
   * ServiceBusFailures}.
   */
  public static List<QueueProperties> queues(ServiceBusSettings settings) {
    return management(settings).buildClient().listQueues().stream().toList();
  }

  /**
   * Asks whether a queue or topic has duplicate detection, over HTTPS.
   *
   * @param limit for the answer
   * @return empty where nobody tells, such as without the right Manage
   */
  public static Optional<Boolean> detectsDuplicates(
      ServiceBusSettings settings, EntityPath entity, Duration limit) {
    ServiceBusAdministrationAsyncClient client = management(settings).buildAsyncClient();
    return client
        .getQueue(entity.name())
        .map(QueueProperties::isDuplicateDetectionRequired)
        .onErrorComplete()
        .switchIfEmpty(
            client.getTopic(entity.name()).map(TopicProperties::isDuplicateDetectionRequired))
        .timeout(limit)
        .onErrorComplete()
        .blockOptional();
  }

  static ServiceBusAdministrationClientBuilder management(ServiceBusSettings settings) {
    ServiceBusAdministrationClientBuilder builder = new ServiceBusAdministrationClientBuilder();
    settings
        .connectionString()
        .ifPresentOrElse(
            builder::connectionString,
            () -> builder.credential(settings.namespace().orElse(""), settings.credential()));
    settings.proxy().forHttp().ifPresent(builder::httpClient);
    String url = settings.managementUrl();
    if (url != null) {
      URI there = URI.create(url);
      builder.addPolicy(
          (context, next) -> {
            // The SDK speaks TLS to port 443, whatever it is told.
            UrlBuilder to = UrlBuilder.parse(context.getHttpRequest().getUrl());
            to.setScheme(there.getScheme())
                .setHost(there.getHost())
                .setPort(there.getPort() < 0 ? "" : Integer.toString(there.getPort()));
            context.getHttpRequest().setUrl(to.toString());
            return next.process();
          });
    }
    return builder;
  }

  /** The longest that one call of a client may take, with the SDK's own retries. */
  static Duration longestCall(ServiceBusSettings settings) {
    return settings.operationTimeout().multipliedBy(1 + RETRIES).plus(MAX_RETRY_DELAY);
  }

  /**
   * A sender to a queue or a topic, which Service Bus does not tell apart here.
   *
   * @param entity its name
   */
  public ServiceBusSenderAsyncClient sender(String entity) {
    return ManagementChannels.closedWithConnection(
        builder,
        linkTimeout,
        builder.sender().queueName(entity)::buildAsyncClient,
        ServiceBusSenderAsyncClient::close);
  }

  /**
   * A receiver of an entity without sessions, in peek-lock mode.
   *
   * @param prefetch messages to receive beyond those asked for; 0 receives none unasked
   */
  public ServiceBusReceiverAsyncClient receiver(EntityPath entity, int prefetch) {
    ServiceBusReceiverClientBuilder receiver =
        builder
            .receiver()
            .disableAutoComplete()
            .maxAutoLockRenewDuration(Duration.ZERO)
            .subQueue(entity.deadLetters() ? SubQueue.DEAD_LETTER_QUEUE : SubQueue.NONE)
            .prefetchCount(prefetch);
    if (entity.subscription() == null) {
      receiver.queueName(entity.name());
    } else {
      receiver.topicName(entity.name()).subscriptionName(entity.subscription());
    }
    return ManagementChannels.closedWithConnection(
        builder, linkTimeout, receiver::buildAsyncClient, ServiceBusReceiverAsyncClient::close);
  }

  /**
   * Accepts sessions of an entity that has them, in peek-lock mode.
   *
   * @param prefetch as for {@link #receiver}
   */
  public ServiceBusSessionReceiverAsyncClient sessions(EntityPath entity, int prefetch) {
    ServiceBusSessionReceiverClientBuilder receiver =
        builder
            .sessionReceiver()
            .disableAutoComplete()
            .maxAutoLockRenewDuration(Duration.ZERO)
            .prefetchCount(prefetch);
    if (entity.subscription() == null) {
      receiver.queueName(entity.name());
    } else {
      receiver.topicName(entity.name()).subscriptionName(entity.subscription());
    }
    ServiceBusSessionReceiverAsyncClient client =
        ManagementChannels.closedWithConnection(
            builder,
            linkTimeout,
            receiver::buildAsyncClient,
            ServiceBusSessionReceiverAsyncClient::close);
    SdkInternals.outwaitService(client, SESSION_WAIT_MARGIN);
    return client;
  }

  /**
   * Finds out whether an entity has sessions, which only an attempt to hold one tells.
   *
   * @return empty where nobody knows, such as without the right to receive
   */
  public Mono<Boolean> hasSessions(EntityPath entity) {
    if (entity.deadLetters()) {
      return Mono.just(false);
    }
    return Mono.using(
        () -> sessions(entity, 0),
        acceptor ->
            acceptor
                .acceptSession(CHECK_SESSION)
                // Closing waits, which the SDK's own threads must not.
                .publishOn(Schedulers.boundedElastic())
                .doOnNext(ServiceBusReceiverAsyncClient::close)
                .map(held -> true)
                .onErrorResume(ServiceBusFailures::isNotAllowed, cause -> Mono.just(false))
                .onErrorResume(ServiceBusFailures::isSessionTaken, cause -> Mono.just(true))
                .onErrorComplete(),
        ServiceBusSessionReceiverAsyncClient::close);
  }
}
