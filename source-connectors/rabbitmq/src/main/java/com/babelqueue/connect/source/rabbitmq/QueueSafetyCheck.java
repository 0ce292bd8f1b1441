package com.babelqueue.connect.source.rabbitmq;

import static com.babelqueue.connect.source.rabbitmq.QueueProperties.DEAD_LETTER_EXCHANGE;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.client.ParallelCalls;
import com.babelqueue.connect.broker.rabbitmq.QueueCounts;
import com.babelqueue.connect.broker.rabbitmq.QueueDeclaration;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqFailures;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.settings.PluginFindings;
import com.babelqueue.connect.broker.survey.QueueSurvey;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.NamedQueues;
import com.babelqueue.connect.source.SourceConfig.PoisonPolicy;
import com.babelqueue.connect.source.flow.ByteBudget;
import com.babelqueue.connect.source.flow.PrefetchBuffer;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Checks that queues can be read without loss: each must exist, be readable, have the configured
 * type (stream or not), not be auto-delete, and dead-letter rejected messages.
 *
 * <p>AMQP can query only whether a queue exists. So this class sends requests that every queue
 * refuses, and reads the properties from the refusals; no message is removed and no queue is
 * created. Used by one thread; the probes run in parallel, so that a start or validation with many
 * queues does not time out.
 */
final class QueueSafetyCheck {
  private static final EscapingLogger LOG = EscapingLogger.of(QueueSafetyCheck.class);

  /**
   * Two consumer arguments that no queue accepts together: only streams allow the first, and only
   * other queues the second.
   */
  private static final Map<String, Object> CONFLICTING_ARGUMENTS =
      Map.of("x-stream-offset", "next", "x-priority", 0);

  /** How long to wait for a stream's first message. It is sent at once, but may be large. */
  private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(15);

  private static final int NAMED_IN_WARNING = 10;

  private final RabbitMqSourceConfig config;
  private final RabbitMqFailures failures;
  private final Connection connection;

  /**
   * The queues that need a dead-letter exchange but whose arguments cannot be read; written by any
   * thread.
   */
  private final Set<String> undescribed = ConcurrentHashMap.newKeySet();

  /**
   * @param connection open; each probe uses a new channel, since a refusal closes it
   */
  QueueSafetyCheck(RabbitMqSourceConfig config, RabbitMqFailures failures, Connection connection) {
    this.config = config;
    this.failures = failures;
    this.connection = connection;
  }

  /**
   * Inspects queues, and warns of those that can lose messages.
   *
   * @param queues at least one
   * @return each queue's traits
   * @throws BrokerException naming the setting at fault, or an outage; a missing queue is not an
   *     error if the settings declare it
   */
  Map<String, QueueTraits> run(List<String> queues) throws BrokerException {
    config.declaration().probeExchanges(connection, failures);
    List<QueueTraits> found = ask(queues, this::inspect);
    Map<String, QueueTraits> traits = new LinkedHashMap<>();
    for (int i = 0; i < queues.size(); i++) {
      traits.put(queues.get(i), found.get(i));
    }
    warnOfDrops(traits);
    if (!undescribed.isEmpty()) {
      // Only logged, since the queues may be configured correctly. The check command reports the
      // dead-letter exchange as unknown.
      String text =
          ("Cannot see whether queues such as %s have a dead-letter exchange, without which "
                  + "RabbitMQ drops messages that are rejected or exceed a delivery limit. Grant the "
                  + "configure permission to find out")
              .formatted(undescribed.iterator().next());
      if (drops()) {
        LOG.warn("{}", text);
      } else {
        LOG.info("{}", text);
      }
    }
    return traits;
  }

  /**
   * Checks only that the queues exist. Unlike {@link #run}, this leaves no error in the broker's
   * log for an existing queue.
   */
  void requireExisting(List<String> queues) throws BrokerException {
    ask(
        queues,
        queue -> {
          config
              .declaration()
              .probe(connection, queue, RabbitMqSourceConfig.QUEUES.key(), failures);
          return queue;
        });
  }

  /** Checks that the source can see whether these queues have a dead-letter exchange. */
  void requireVisibleArguments(List<String> queues) throws BrokerException {
    int hidden =
        ask(queues, queue -> QueueProperties.areHidden(queue, connection, failures)).indexOf(true);
    if (hidden >= 0) {
      throw BrokerException.misconfigured(
          RabbitMqSourceConfig.DEAD_LETTERS_BY_POLICY.key(),
          ("must be true beside %s=reject, since the source cannot see whether queues such as %s have a dead-letter exchange."
                  + " Without one, RabbitMQ drops rejected messages. Grant the configure permission, or check that each queue has"
                  + " a dead-letter exchange and set %s=true. A source that has run without the setting rejected messages without this check")
              .formatted(
                  config.rejectingSetting(),
                  queues.get(hidden),
                  RabbitMqSourceConfig.DEAD_LETTERS_BY_POLICY),
          null);
    }
  }

  private <T, R> List<R> ask(List<T> all, ParallelCalls.Question<T, R> question)
      throws BrokerException {
    return ParallelCalls.ask(
        all, QueueChannels.leftForInspection(connection), "rabbitmq-look", question);
  }

  private void warnOfDrops(Map<String, QueueTraits> traits) {
    List<String> dropping =
        traits.entrySet().stream()
            .filter(
                queue -> queue.getValue().limit().drops() && !undescribed.contains(queue.getKey()))
            .map(queue -> queue.getKey() + " (limit " + queue.getValue().limit().count() + ")")
            .toList();
    if (dropping.isEmpty() || config.poisonPolicy() != PoisonPolicy.FAIL) {
      return;
    }
    int named = Math.min(dropping.size(), NAMED_IN_WARNING);
    String more = named < dropping.size() ? " and " + (dropping.size() - named) + " more" : "";
    PluginFindings.report(
        config,
        Finding.warning(
            RabbitMqSourceConfig.QUEUES.key(),
            "Messages can be lost: with poison.policy=fail, restarts of a failed task make RabbitMQ drop messages at the delivery limit of a quorum queue, and no dead-letter exchange was found for "
                + String.join(", ", dropping.subList(0, named))
                + more,
            "Declare the queue with %s, or set dead-letter-exchange in a policy and %s=true"
                .formatted(DEAD_LETTER_EXCHANGE, RabbitMqSourceConfig.DEAD_LETTERS_BY_POLICY)));
  }

  /** Adds the arguments of these existing queues to the survey, and notes which are hidden. */
  void describe(List<String> queues, QueueSurvey survey) throws BrokerException {
    List<Kind> kinds =
        ask(queues, queue -> describe(queue, survey)).stream().flatMap(Optional::stream).toList();
    if (kinds.contains(Kind.TRUNCATED)) {
      survey.unseen(
          "some arguments of a queue, such as a single active consumer, so a standby may take over (RabbitMQ cuts its response at 255 bytes; shorten the queue's name or its dead-letter arguments)");
    }
    if (kinds.stream().anyMatch(kind -> kind != Kind.TRUNCATED)) {
      survey.unseen(
          "whether a queue has priorities, a time to live or a single active consumer"
              + (drops() || kinds.contains(Kind.QUORUM)
                  ? ", or a dead-letter exchange, without which RabbitMQ can drop messages"
                  : "")
              + (kinds.contains(Kind.OTHER)
                  ? ", or is auto-delete, so that stopping the connector deletes the queue with its messages"
                  : "")
              + " (needs RabbitMQ's configure permission)");
    }
  }

  /**
   * Adds a queue's visible arguments to the survey.
   *
   * @return the queue's kind if properties are hidden; empty if all are visible, or the task skips
   *     the queue
   */
  private Optional<Kind> describe(String queue, QueueSurvey survey) throws BrokerException {
    try {
      Kind kind = requireReadable(queue);
      Optional<QueueProperties> properties =
          QueueProperties.of(queue, kind == Kind.QUORUM, connection, failures);
      properties.ifPresent(seen -> survey.update(queue, seen::addTo));
      if (properties.filter(QueueProperties::complete).isPresent()) {
        return Optional.empty();
      }
      return Optional.of(
          QueueProperties.mayProbe(queue, connection, failures) ? Kind.TRUNCATED : kind);
    } catch (BrokerException e) {
      if (e.isRetriable()) {
        throw e;
      }
      // A wildcard may match a stream or a forbidden queue, which the task skips.
      return Optional.empty();
    }
  }

  /**
   * Waits until quorum queues respond, or the time is up. Otherwise a slow queue would serve the
   * new consumer before requeuing the previous consumer's messages, breaking the order.
   */
  void awaitResponses(List<String> queues, Duration limit) throws BrokerException {
    long end = System.nanoTime() + limit.toNanos();
    if (!queues.isEmpty()) {
      ask(queues, queue -> respondsBy(queue, end));
    }
  }

  private boolean respondsBy(String queue, long end) {
    try (Channel channel = connection.createChannel()) {
      while (channel != null && System.nanoTime() - end < 0) {
        if (QueueCounts.of(channel, queue, System::nanoTime).isPresent()) {
          return true;
        }
      }
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      // Ignored: the consumer will report a lost queue or connection.
      LOG.debug("Cannot count the messages of queue {}", queue, e);
    }
    return false;
  }

  /**
   * Whether the queue's first message crashes the channel, which also closes the connection. Any
   * other message is requeued.
   */
  boolean crashes(String queue) {
    try (Channel channel = connection.createChannel()) {
      if (channel != null) {
        channel.basicGet(queue, false);
      }
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      LOG.debug("Cannot get the first message of queue {}", queue, e);
    }
    return UndeliverableMessages.isCrash(connection.getCloseReason());
  }

  /** Whether any queue has ready messages, or cannot be counted. */
  boolean findsMessages() throws BrokerException {
    return ask(config.queues(), this::hasMessages).contains(true);
  }

  private boolean hasMessages(String queue) throws BrokerException {
    try (Channel channel = connection.createChannel()) {
      return channel == null
          || QueueCounts.of(channel, queue, System::nanoTime)
              .map(counts -> counts.messages() > 0)
              .orElse(true);
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      if (RabbitMqFailures.lacksPermission(e)) {
        return true;
      }
      throw failures.queue(queue, RabbitMqSourceConfig.QUEUES.key(), e);
    }
  }

  /**
   * Checks that streams were not recreated. A new stream numbers its messages from 0, and the
   * broker would skip all messages below the stored offset.
   *
   * @param next each stream's next offset, whose message need not exist yet
   * @return the offset at which each stream continues, which is higher if retention has passed it
   */
  List<Map.Entry<String, Long>> requireSame(Map<String, Long> next) throws BrokerException {
    return next.isEmpty()
        ? List.of()
        : ask(
            List.copyOf(next.entrySet()),
            stream -> Map.entry(stream.getKey(), requireSame(stream.getKey(), stream.getValue())));
  }

  private long requireSame(String stream, long next) throws BrokerException {
    try (Channel channel = connection.createChannel()) {
      channel.basicQos(1);
      // The last message read, or a later one, must exist: a stream keeps its newest messages.
      Long first = next == 0 ? (Long) next : firstOffset(channel, stream, next - 1);
      if (first != null) {
        return Math.max(first, next);
      }
      boolean deliversOthers = firstOffset(channel, stream, "last") != null;
      if (!deliversOthers && channel.messageCount(stream) > 0) {
        // The messages are large and the network is slow, so none arrived in time.
        return next;
      }
      String fault =
          "stream "
              + stream
              + " ends before offset "
              + next
              + ", where the connector left off; if the stream was recreated, stop the connector, delete its offsets and resume it";
      throw deliversOthers
          ? BrokerException.unusable(RabbitMqSourceConfig.QUEUES.key(), fault, null)
          : BrokerException.outage(fault, null);
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      throw failures.stream(stream, RabbitMqSourceConfig.QUEUES.key(), e);
    } catch (InterruptedException e) {
      throw BrokerException.interrupted("checking stream " + stream, e);
    }
  }

  /** Returns the offset of the first message at or after an offset; null if none arrives. */
  private static @Nullable Long firstOffset(Channel channel, String stream, Object offset)
      throws IOException, BrokerException, InterruptedException {
    PrefetchBuffer<Delivery> given = new PrefetchBuffer<>(new ByteBudget(0));
    QueueConsumer consumer =
        new QueueConsumer(channel, stream, 0, given, offset, DeliveryLimit.NONE);
    consumer.begin();
    given.await(DELIVERY_TIMEOUT);
    given.signal().check();
    return consumer.firstPosition();
  }

  private QueueTraits inspect(String queue) throws BrokerException {
    QueueDeclaration declaration = config.declaration();
    if (declaration.declares()) {
      declaration.probe(connection, queue, RabbitMqSourceConfig.QUEUES.key(), failures);
    }
    Kind kind = requireReadable(queue);
    if (kind == Kind.MISSING) {
      boolean deadLetters = declaration.hasArgument(DEAD_LETTER_EXCHANGE);
      if (drops() && !deadLetters) {
        throw dropping(queue);
      }
      Long argument =
          declaration.argumentOf(DeliveryLimit.ARGUMENT) instanceof Long limit ? limit : null;
      return new QueueTraits(
          false,
          declaration.declaresQuorum() ? limit(argument, deadLetters) : DeliveryLimit.NONE,
          Boolean.TRUE.equals(declaration.argumentOf(QueueProperties.SINGLE_ACTIVE_CONSUMER)),
          false);
    }
    if (config.readsLogs()) {
      return QueueTraits.NONE;
    }
    boolean quorum = kind == Kind.QUORUM;
    Optional<QueueProperties> properties = QueueProperties.of(queue, quorum, connection, failures);
    DeliveryLimit limit =
        quorum
            ? limit(
                properties.map(QueueProperties::deliveryLimit).orElse(null),
                properties.filter(QueueProperties::deadLetters).isPresent())
            : DeliveryLimit.NONE;
    if (properties.isPresent()) {
      requireKeeping(queue, properties.get());
    } else if (drops() || (limit.drops() && config.poisonPolicy() == PoisonPolicy.FAIL)) {
      undescribed.add(queue);
    }
    return new QueueTraits(
        quorum,
        limit,
        properties.filter(QueueProperties::singleActiveConsumer).isPresent(),
        // mayAutoDelete is false for a wildcard's match, since wildcards skip auto-delete queues.
        // It is also false on other brokers, where requireReadable's trial consumer would already
        // have deleted such a queue.
        !quorum
            && properties.isEmpty()
            && !NamedQueues.isMatch(config, queue)
            && QueueProperties.isRabbitMq(connection));
  }

  private DeliveryLimit limit(@Nullable Long argument, boolean deadLetters) {
    return DeliveryLimit.of(
        argument,
        config.deliveryLimitByPolicy(),
        !QueueProperties.isVersion3(connection),
        deadLetters || RabbitMqSourceConfig.DEAD_LETTERS_BY_POLICY.of(config));
  }

  private Kind requireReadable(String queue) throws BrokerException {
    try (Channel channel = connection.createChannel()) {
      // A broker that ignores the conflicting arguments starts delivering; allow one message, which
      // closing the channel requeues.
      channel.basicQos(1);
      channel.basicConsume(queue, false, CONFLICTING_ARGUMENTS, new DefaultConsumer(channel));
      return Kind.OTHER;
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      String refusal = RabbitMqFailures.unmet(e).orElse("");
      boolean isStream = refusal.contains("arg 'x-priority'");
      if (isStream || refusal.contains("arg 'x-stream-offset'")) {
        if (isStream != config.readsLogs()) {
          throw BrokerException.unusable(
              RabbitMqSourceConfig.STREAM_OFFSET.key(),
              isStream
                  ? "must be set to a start position such as first, since queue "
                      + queue
                      + " is a stream"
                  : "must be empty, since queue " + queue + " is not a stream",
              e);
        }
        // With a long queue name, the truncated reply lacks the type; assuming a quorum queue is
        // safe.
        return isStream || refusal.endsWith("rabbit_classic_queue") ? Kind.OTHER : Kind.QUORUM;
      }
      if (RabbitMqFailures.isMissing(e) && config.declarationOf(queue).declares()) {
        return Kind.MISSING;
      }
      throw failures.queue(queue, RabbitMqSourceConfig.QUEUES.key(), e);
    }
  }

  /** Checks that the queue is not auto-delete, and keeps rejected messages. */
  private void requireKeeping(String queue, QueueProperties properties) throws BrokerException {
    if (properties.autoDelete()) {
      throw BrokerException.unusable(
          RabbitMqSourceConfig.QUEUES.key(),
          "queue "
              + queue
              + " is auto-delete: RabbitMQ deletes it with its messages when its last consumer ends, as when this connector stops; declare it without auto-delete",
          null);
    }
    if (drops() && !properties.deadLetters()) {
      throw dropping(queue);
    }
  }

  /**
   * Whether the source rejects messages, and the settings do not say that a policy sets a
   * dead-letter exchange.
   */
  private boolean drops() {
    return config.rejects() && !RabbitMqSourceConfig.DEAD_LETTERS_BY_POLICY.of(config);
  }

  private BrokerException dropping(String queue) {
    return BrokerException.unusable(
        config.rejectingSetting(),
        "queue "
            + queue
            + " has no dead-letter exchange, so RabbitMQ would drop rejected messages. Give the queue the argument "
            + DEAD_LETTER_EXCHANGE
            + ", or set "
            + RabbitMqSourceConfig.DEAD_LETTERS_BY_POLICY
            + "=true if a policy sets a dead-letter exchange",
        null);
  }

  private enum Kind {
    MISSING,
    QUORUM,
    OTHER,
    /** Any kind, whose properties do not fit into RabbitMQ's response. */
    TRUNCATED
  }
}
