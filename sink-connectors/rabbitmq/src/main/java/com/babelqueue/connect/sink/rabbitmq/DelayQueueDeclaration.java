package com.babelqueue.connect.sink.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqFailures;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqProjection;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.rabbitmq.DelayQueues.Target;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.ShutdownSignalException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/**
 * Declares the queue that holds messages of one delay until they expire into their destination
 * queue (DLY-3).
 *
 * <p>A delay queue with {@code x-expires} has to be classic, because only a classic queue restarts
 * its expiry timer when it is redeclared. A quorum queue's timer is restarted only by a fetch
 * (basic.get), which lets later messages overtake the fetched one. An existing delay queue may be a
 * quorum queue, if it was declared with the virtual host's default queue type. New messages then go
 * to a <em>substitute</em>: a classic queue with another name. Owned by the task's thread.
 */
final class DelayQueueDeclaration {
  private static final EscapingLogger LOG = EscapingLogger.of(DelayQueueDeclaration.class);

  private static final String TYPE = "x-queue-type";
  private static final String CLASSIC = "classic";
  private static final String QUORUM = "quorum";

  private final Channels channels;
  private final RabbitMqFailures failures;
  private final String queue;
  private final long delayMs;

  /** Opens a channel for one request, since a refusal closes the channel. */
  interface Channels {
    Channel open() throws IOException, BrokerException;
  }

  /**
   * @param queue the queue that gets the messages when they are due
   */
  DelayQueueDeclaration(Channels channels, RabbitMqFailures failures, String queue, long delayMs) {
    this.channels = channels;
    this.failures = failures;
    this.queue = queue;
    this.delayMs = delayMs;
  }

  /** Declares a delay queue for {@code rabbitmq.delay=quorum}. */
  void declareQuorum(String name) throws BrokerException {
    // No x-expires: expiry would delete messages that wait for capacity in the destination queue.
    declare(
        name,
        Map.of(
            TYPE,
            QUORUM,
            "x-dead-letter-strategy",
            "at-least-once",
            "x-overflow",
            "reject-publish"));
  }

  /** Declares a classic delay queue, or restarts its {@code x-expires} timer. */
  void declareClassic(String name) throws BrokerException {
    declareExpiring(name, CLASSIC);
  }

  /**
   * Declares a classic delay queue, under a substitute name if a quorum queue has this name.
   * Returns the queue to publish to.
   */
  Target chooseAndDeclare(String name) throws BrokerException {
    // With quorum_relaxed_checks_on_redeclaration, as on Amazon MQ, a quorum queue accepts a
    // declaration of either type. So only a refused quorum declaration proves that the queue is
    // classic.
    if (acceptsType(name, CLASSIC) && refusesQuorumType(name)) {
      return new Target(name, true);
    }
    // The substitute's name only adds a leading zero to the delay, so permissions and wildcard
    // rules for delay queues cover it.
    String substitute = queue + ".delay.0" + delayMs;
    if (RabbitMqProjection.isTooLong(substitute)) {
      return keepQuorumQueue(name, false, "the name " + substitute + " is too long");
    }
    // Restart the quorum queue's expiry timer once, so that the queue lasts until its messages are
    // due. If the substitute exists, an earlier task has done so.
    boolean isFirstTask = !exists(substitute);
    if (isFirstTask) {
      renewByFetch(name);
    }
    try {
      declareClassic(substitute);
      return new Target(substitute, true);
    } catch (BrokerException e) {
      if (e.isRetriable()) {
        throw e;
      }
      return keepQuorumQueue(name, isFirstTask, e.getMessage());
    }
  }

  /** Declares a delay queue for {@code rabbitmq.delay=queue} on a broker without classic queues. */
  Target declareWithoutClassic(String name) throws BrokerException {
    if (acceptsType(name, QUORUM)) {
      return keepQuorumQueue(name, false, "the broker has disabled classic queues");
    }
    // The queue was created before classic queues were disabled.
    declareClassic(name);
    return new Target(name, true);
  }

  /**
   * Keeps using the quorum queue when no substitute is possible. Restarting its expiry timer then
   * requires fetching a message.
   */
  private Target keepQuorumQueue(String name, boolean renewed, String reason)
      throws BrokerException {
    if (!renewed) {
      renewByFetch(name);
    }
    LOG.warn(
        "Delay queue {} is a quorum queue, and no classic queue can replace it ({}). The "
            + "task keeps the queue from expiring by fetching and requeuing its first message, "
            + "which can then arrive out of order or early. Set {}=quorum",
        name,
        reason,
        RabbitMqSinkConfig.DELAY.key());
    return new Target(name, false);
  }

  /** Declares the queue, or returns false if it exists with another type. */
  private boolean acceptsType(String name, String type) throws BrokerException {
    try {
      declareExpiring(name, type);
      return true;
    } catch (BrokerException e) {
      if (RabbitMqFailures.unmet(e)
          .filter(errorText -> errorText.contains("arg '" + TYPE))
          .isPresent()) {
        return false;
      }
      throw e;
    }
  }

  private boolean refusesQuorumType(String name) throws BrokerException {
    try {
      return !acceptsType(name, QUORUM);
    } catch (BrokerException e) {
      // The error names an argument other than the type, so this is a quorum queue. It accepted the
      // classic declaration through quorum_relaxed_checks_on_redeclaration.
      if (RabbitMqFailures.differsElsewhere(e, TYPE)) {
        return false;
      }
      throw e;
    }
  }

  /**
   * Whether a queue exists. Any failure gives false; an outage is then reported by the caller's
   * next request.
   */
  private boolean exists(String name) throws BrokerException {
    try (Channel channel = channels.open()) {
      channel.queueDeclarePassive(name);
      return true;
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      return false;
    }
  }

  /** Restarts a quorum queue's {@code x-expires} by fetching and requeuing its first message. */
  private void renewByFetch(String name) throws BrokerException {
    try (Channel channel = channels.open()) {
      GetResponse first = channel.basicGet(name, false);
      if (first != null) {
        channel.basicReject(first.getEnvelope().getDeliveryTag(), true);
      }
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      // A queue that has just expired needs no renewal.
      if (!RabbitMqFailures.isMissing(e)) {
        throw failure(name, e);
      }
    }
  }

  private void declareExpiring(String name, String type) throws BrokerException {
    declare(name, Map.of(TYPE, type, "x-expires", DelayQueues.expiresAfter(delayMs)));
  }

  private void declare(String name, Map<String, Object> ownArguments) throws BrokerException {
    Map<String, Object> arguments = new HashMap<>(ownArguments);
    arguments.put("x-message-ttl", delayMs);
    arguments.put("x-dead-letter-exchange", "");
    arguments.put("x-dead-letter-routing-key", queue);
    try (Channel channel = channels.open()) {
      channel.queueDeclare(name, true, false, false, arguments);
    } catch (IOException | TimeoutException | ShutdownSignalException e) {
      throw failure(name, e);
    }
  }

  private BrokerException failure(String name, Exception cause) {
    String setting = RabbitMqSinkConfig.DELAY.key();
    return failures.queue(name, setting, setting, cause);
  }
}
