package com.babelqueue.connect.source.rabbitmq;

import static com.babelqueue.connect.source.rabbitmq.QueueProperties.DEAD_LETTER_EXCHANGE;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.SideBySide;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqFailures;
import com.babelqueue.connect.logging.EscapingLogger;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;

/**
 * Makes sure that queues can be read without a loss: they are there, the user may read them, they
 * are streams or not as the settings say, and each keeps its messages while nobody reads it, and
 * what the settings reject.
 *
 * <p>AMQP has no question for any of this. So the broker gets requests that it has to refuse, since
 * their arguments fit no queue, and what it says against them is the answer; nothing is consumed or
 * declared. Used by one thread; the looks themselves run on several, or many queues across a
 * network would take longer than a start or a validation may.
 */
final class QueueInspection {
  private static final EscapingLogger LOG = EscapingLogger.of(QueueInspection.class);

  /** Only consumers of streams may have the first, and only those of other queues the second. */
  private static final Map<String, Object> FIT_NO_QUEUE =
      Map.of("x-stream-offset", "next", "x-priority", 0);

  /** A stream gives what it has at once; the rest is for the way of a large message. */
  private static final Duration ANSWER = Duration.ofSeconds(15);

  private final RabbitMqSourceConfig config;
  private final RabbitMqFailures failures;
  private final Connection connection;

  /** Queues of which the broker does not say how they were declared; any of the threads adds. */
  private final Queue<String> untold = new ConcurrentLinkedQueue<>();

  /**
   * @param connection open; each look takes a channel of its own, since a refusal closes it
   */
  QueueInspection(RabbitMqSourceConfig config, RabbitMqFailures failures, Connection connection) {
    this.config = config;
    this.failures = failures;
    this.connection = connection;
  }

  /**
   * Looks at all queues.
   *
   * @throws BrokerException naming the setting at fault, or an outage; a queue that is missing is
   *     no fault where the settings have it declared
   */
  void run() throws BrokerException {
    config.declaration().probeExchanges(connection, failures);
    SideBySide.ask(config.queues(), "rabbitmq-look", this::look);
    if (!untold.isEmpty()) {
      LOG.warn(
          "The broker does not tell whether queues {} have a dead-letter exchange; without one it drops what {} rejects",
          untold,
          config.rejectingSetting());
    }
  }

  /** Whether any queue has messages ready. */
  boolean findsMessages() throws BrokerException {
    return SideBySide.ask(config.queues(), "rabbitmq-look", this::hasMessages).contains(true);
  }

  private boolean hasMessages(String queue) throws BrokerException {
    try (Channel channel = connection.createChannel()) {
      return channel == null || channel.messageCount(queue) > 0;
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      throw failures.queue(queue, RabbitMqSourceConfig.QUEUES.key(), e);
    }
  }

  /**
   * Makes sure that streams are still the ones that were read. One that was made anew numbers its
   * messages from 0, and the broker would pass over all of them up to the number to go on with.
   *
   * @param next that number of each, whose message need not be there yet
   */
  void requireSame(Map<String, Long> next) throws BrokerException {
    if (!next.isEmpty()) {
      SideBySide.ask(
          List.copyOf(next.entrySet()),
          "rabbitmq-look",
          stream -> requireSame(stream.getKey(), stream.getValue()));
    }
  }

  private String requireSame(String stream, long next) throws BrokerException {
    try (Channel channel = connection.createChannel()) {
      channel.basicQos(1);
      // The last message that was read is there, or later ones are: a stream keeps the latest.
      if (next == 0 || gives(channel, stream, next - 1)) {
        return stream;
      }
      boolean givesOthers = gives(channel, stream, "last");
      if (!givesOthers && channel.messageCount(stream) > 0) {
        // They are large, and the way is long.
        return stream;
      }
      String fault =
          "stream "
              + stream
              + " ends before offset "
              + next
              + ", up to which it was read; if it was made anew, stop the connector, delete its"
              + " offsets and resume it";
      throw givesOthers
          ? BrokerException.misconfigured(RabbitMqSourceConfig.QUEUES.key(), fault, null)
          : BrokerException.outage(fault, null);
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      throw failures.queue(stream, RabbitMqSourceConfig.QUEUES.key(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw BrokerException.outage("interrupted while it looked at stream " + stream, e);
    }
  }

  /** Whether there is a message from an offset on. */
  private static boolean gives(Channel channel, String stream, Object offset)
      throws IOException, BrokerException, InterruptedException {
    DeliveryBuffer given = new DeliveryBuffer(1);
    new QueueConsumer(channel, stream, 0, given, offset).begin();
    given.await(ANSWER);
    return given.size() > 0;
  }

  private String look(String queue) throws BrokerException {
    if (config.declaration().declares()) {
      config.declaration().probe(connection, queue, RabbitMqSourceConfig.QUEUES.key(), failures);
    }
    if (requireReadable(queue)) {
      if (!config.readsLogs()) {
        requireKeeping(queue);
      }
    } else if (drops() && !config.declaration().hasArgument(DEAD_LETTER_EXCHANGE)) {
      throw dropping(queue);
    }
    return queue;
  }

  /** Whether the queue is there. */
  private boolean requireReadable(String queue) throws BrokerException {
    try (Channel channel = connection.createChannel()) {
      // For brokers that take any argument: what they deliver now goes back at once.
      channel.basicQos(1);
      channel.basicConsume(queue, false, FIT_NO_QUEUE, new DefaultConsumer(channel));
      return true;
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      String said = RabbitMqFailures.unmet(e).orElse("");
      boolean isStream = said.contains("arg 'x-priority'");
      if (isStream || said.contains("arg 'x-stream-offset'")) {
        if (isStream != config.readsLogs()) {
          throw BrokerException.misconfigured(
              RabbitMqSourceConfig.STREAM_OFFSET.key(),
              isStream
                  ? "must say where to begin, since queue " + queue + " is a stream"
                  : "must be empty, since queue " + queue + " is no stream",
              e);
        }
        return true;
      }
      if (RabbitMqFailures.isMissing(e) && config.declaration().declares()) {
        return false;
      }
      throw failures.queue(queue, RabbitMqSourceConfig.QUEUES.key(), e);
    }
  }

  /** Makes sure that the queue keeps its messages, and what is rejected. */
  private void requireKeeping(String queue) throws BrokerException {
    Optional<QueueProperties> properties = QueueProperties.of(queue, connection, failures);
    if (properties.isEmpty()) {
      if (drops()) {
        untold.add(queue);
      }
      return;
    }
    if (properties.get().autoDelete()) {
      throw BrokerException.misconfigured(
          RabbitMqSourceConfig.QUEUES.key(),
          "queue "
              + queue
              + " deletes itself, with its messages, when its last consumer goes, and so whenever"
              + " this connector pauses; declare it without auto-delete",
          null);
    }
    if (drops() && !properties.get().deadLetters()) {
      throw dropping(queue);
    }
  }

  /** Whether a queue without a dead-letter exchange among its arguments would lose messages. */
  private boolean drops() {
    return config.rejects() && !RabbitMqSourceConfig.DEAD_LETTERS_BY_POLICY.of(config);
  }

  private BrokerException dropping(String queue) {
    return BrokerException.misconfigured(
        config.rejectingSetting(),
        "queue "
            + queue
            + " has no dead-letter exchange, so that RabbitMQ would drop what is rejected. Give it "
            + DEAD_LETTER_EXCHANGE
            + ", or set "
            + RabbitMqSourceConfig.DEAD_LETTERS_BY_POLICY
            + " where a policy does",
        null);
  }
}
