package com.babelqueue.connect.sink.artemis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.Causes;
import com.babelqueue.connect.broker.amqp.AmqpValues;
import com.babelqueue.connect.broker.artemis.ArtemisConnections;
import com.babelqueue.connect.broker.artemis.ArtemisFailures;
import com.babelqueue.connect.broker.artemis.ArtemisFailures.Undelivered;
import com.babelqueue.connect.broker.artemis.ArtemisProjection;
import com.babelqueue.connect.broker.artemis.ArtemisProjection.Fields;
import com.babelqueue.connect.broker.artemis.ArtemisProperties;
import com.babelqueue.connect.broker.artemis.ManagementClient;
import com.babelqueue.connect.broker.artemis.OutboundHeaders;
import com.babelqueue.connect.broker.artemis.internal.SharedCompletions;
import com.babelqueue.connect.broker.artemis.internal.WriteBatch;
import com.babelqueue.connect.broker.client.ParallelCalls;
import com.babelqueue.connect.broker.kafka.PartitionIds;
import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.broker.message.MessageHead;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.settings.TaskSettings;
import com.babelqueue.connect.sink.OpenDestinations;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.RecordOrigin;
import com.babelqueue.connect.sink.Send;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.SinkConfig.Delivery;
import com.babelqueue.connect.sink.mapping.RecordError;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.qpid.jms.JmsConnection;
import org.apache.qpid.jms.policy.JmsDefaultPrefetchPolicy;
import org.jspecify.annotations.Nullable;

/**
 * One connection to the broker, with a producer for each destination in use. Owned by the task
 * thread.
 */
final class SendingConnection {
  /** The most producers that are attached at once. */
  private static final int PARALLEL_ATTACHES = 32;

  /** The maximum delay. AMQP gives delivery times as a signed 64-bit number of ms. */
  private static final Duration MAX_DELAY = Duration.ofDays(100 * 365L);

  /** The duplicate-detection property. Artemis drops a message whose id it has already seen. */
  private static final String DUPLICATE_ID = "_AMQ_DUPL_ID";

  /** The shortest timeout in ms; zero would mean no limit. */
  private static final long MIN_TIMEOUT_MS = 1;

  /** The interval in ms at which a send to one of several destinations polls for credit. */
  private static final long CREDIT_POLL_MS = 2;

  /**
   * How long in ms such a send waits for credit once the broker has confirmed all earlier messages
   * of its producer. A broker that is only slow still has some to confirm.
   */
  private static final long IDLE_CREDIT_WAIT_MS = 1_000;

  private final ArtemisSinkConfig config;
  private final ArtemisFailures failures;
  private final ArtemisProjection projection;
  private final Losses losses;
  private final JmsConnection connection;
  private final Routes routes;
  private final SharedCompletions completions;

  /** The partition ids for duplicate detection, or null with at-least-once delivery. */
  private final @Nullable PartitionIds partitions;

  /** The producers by destination. {@link #attachAhead} adds to them from several threads. */
  private final Map<String, DestinationProducer> producers = new ConcurrentHashMap<>();

  private SendingConnection(
      ArtemisSinkConfig config,
      ArtemisFailures failures,
      OutboundHeaders headers,
      Losses losses,
      JmsConnection connection,
      Consumer<Finding> findings,
      @Nullable PartitionIds partitions) {
    this.routes = new Routes(config, connection, findings);
    this.partitions = partitions;
    this.completions = new SharedCompletions("artemis-completions-" + TaskSettings.name(config));
    this.config = config;
    this.failures = failures;
    this.projection = new ArtemisProjection(headers);
    this.losses = losses;
    this.connection = connection;
  }

  /**
   * Connects.
   *
   * @param findings receives findings about destinations, on the task thread
   * @param lost receives the first asynchronous failure
   * @param timeoutFactor the multiplier of the send timeout
   */
  static SendingConnection open(
      ArtemisSinkConfig config,
      ArtemisConnections connections,
      OutboundHeaders headers,
      Consumer<Finding> findings,
      Consumer<BrokerException> lost,
      int timeoutFactor)
      throws BrokerException {
    Losses losses = new Losses(connections.failures(), lost);
    JmsConnection connection =
        connections.open(
            factory -> {
              factory.setSendTimeout(timeoutFactor * SinkConfig.SEND_TIMEOUT.of(config).toMillis());
              // Browsers only check that a queue exists, and must not fetch messages.
              JmsDefaultPrefetchPolicy nothing = new JmsDefaultPrefetchPolicy();
              nothing.setQueueBrowserPrefetch(0);
              factory.setPrefetchPolicy(nothing);
            },
            losses);
    SendingConnection opened = null;
    try {
      PartitionIds partitions = null;
      if (config.delivery() != Delivery.AT_LEAST_ONCE) {
        ArtemisConnections.needArtemis(
            connection,
            SinkConfig.DELIVERY.key(),
            "has no duplicate detection that this sink can use; choose at-least-once");
        partitions = PartitionIds.open(config.kafka(), TaskSettings.name(config));
      }
      opened =
          new SendingConnection(
              config, connections.failures(), headers, losses, connection, findings, partitions);
      return opened;
    } finally {
      if (opened == null) {
        ArtemisConnections.close(connection);
      }
    }
  }

  /**
   * Opens the destination's producer, unless the destination is a template.
   *
   * @param mayCreate false for a validation, which must not make the broker create the destination
   * @param now the monotonic time in ns
   */
  void attachFixed(boolean mayCreate, long now) throws BrokerException {
    if (!config.destination().isFixed()) {
      return;
    }
    String queue = config.destination().render("");
    try {
      Routes.Found found = routes.find(queue, now);
      if (mayCreate || !found.route().creates()) {
        attach(queue, found);
      }
    } catch (JMSException e) {
      throw failures.queue(queue, ArtemisSinkConfig.QUEUE.key(), e);
    } finally {
      routes.endLookups();
    }
  }

  /** Warns if the user may not look up the queues that a template will name. */
  void checkLookups() throws BrokerException {
    try {
      routes.checkPermission();
    } catch (JMSException e) {
      throw failures.inUse("cannot look up queues", e);
    } finally {
      routes.endLookups();
    }
  }

  /**
   * Sends messages in order; see {@link com.babelqueue.connect.sink.Sender#send}.
   *
   * @param now the monotonic time in ns
   */
  void send(List<Send> sends, long now) throws BrokerException, InterruptedException {
    WriteBatch batch = WriteBatch.open();
    try {
      List<Send> sendable =
          sends.stream().filter(send -> isSendable(config, isClassic(), send)).toList();
      attachAhead(sendable, now);
      boolean several = producers.size() > 1;
      if (several) {
        batch.failWithoutCredit();
      }
      sendEach(sendable, several, now);
    } finally {
      // Flush before ending the lookups: the write batch also holds the acknowledgements of
      // management replies.
      batch.close();
      routes.endLookups();
    }
  }

  /**
   * Attaches the missing producers in parallel, since each takes several round trips. A destination
   * that the broker refuses is left to {@link #producer}, which reports the refusal.
   */
  private void attachAhead(List<Send> sends, long now)
      throws BrokerException, InterruptedException {
    List<String> names =
        sends.stream()
            .map(send -> send.message().destination())
            .filter(name -> !producers.containsKey(name))
            .distinct()
            .limit(Math.max(0, OpenDestinations.LIMIT - producers.size()))
            .toList();
    if (names.size() < 2) {
      return;
    }
    Map<String, Routes.Found> found;
    try {
      found = routes.findAll(names, now);
    } catch (JMSException e) {
      throwIfInterrupted(e);
      throw failures.inUse("cannot look up queues", e);
    }
    if (!found.isEmpty()) {
      ParallelCalls.ask(
          List.copyOf(found.entrySet()),
          PARALLEL_ATTACHES,
          "artemis-attach",
          route -> tryAttach(route.getKey(), route.getValue()));
    }
  }

  private boolean tryAttach(String name, Routes.Found found) throws BrokerException {
    try {
      attach(name, found);
      return true;
    } catch (JMSException e) {
      if (ManagementClient.isRefusal(e)) {
        return false;
      }
      throw failures.queue(name, ArtemisSinkConfig.QUEUE.key(), e);
    }
  }

  /**
   * Sends messages in order.
   *
   * @param pollsCredit whether the client fails a send without credit at once, instead of waiting
   */
  private void sendEach(List<Send> sends, boolean pollsCredit, long now)
      throws BrokerException, InterruptedException {
    // Later messages must not overtake one that got no credit.
    Set<String> withoutCredit = new HashSet<>();
    Map<String, String> refusals = new HashMap<>();
    for (Send send : sends) {
      if (Thread.interrupted()) {
        throw new InterruptedException("while sending to Artemis");
      }
      losses.check();
      OutboundMessage message = send.message();
      if (withoutCredit.contains(message.destination())) {
        send.retry(DestinationProducer.NO_CREDIT);
      } else if (refusals.containsKey(message.destination())) {
        send.refused("refused", refusals.get(message.destination()));
      } else {
        DestinationProducer producer = producer(send, refusals, now);
        if (producer != null
            && !transmit(producer, send)
            && !(pollsCredit && transmitLater(producer, send))) {
          producer.starve(send);
          withoutCredit.add(message.destination());
        }
      }
    }
  }

  /** Whether the broker can accept a message. If not, the send is rejected. */
  static boolean isSendable(ArtemisSinkConfig config, boolean classic, Send send) {
    OutboundMessage message = send.message();
    if (message.destination().isBlank()) {
      send.rejected("destination", "the queue name is blank");
      return false;
    }
    if (!ArtemisProjection.writable(message.destination()).equals(message.destination())) {
      send.rejected("destination", "the queue name has an unpaired surrogate");
      return false;
    }
    if (message.destination().contains(",") && !config.destination().isFixed() && classic) {
      send.rejected(
          "destination",
          "the queue name has a comma, which ActiveMQ Classic treats as a list of queues");
      return false;
    }
    if (message.delay() != null && message.delay().compareTo(MAX_DELAY) > 0) {
      send.rejected("delay", "the delay is longer than " + MAX_DELAY.toDays() + " days");
      return false;
    }
    if (config.javaObjects().refuses(message.properties())) {
      send.rejected(RecordError.PROPERTY, JavaObjectGuard.REFUSAL);
      return false;
    }
    if (message.isRaw() && !message.headers().stream().allMatch(SendingConnection::isWellFormed)) {
      // This covers properties too: a malformed property is carried as a header.
      send.rejected("invalid_message", "a header or property has an unpaired surrogate");
      return false;
    }
    return true;
  }

  private static boolean isWellFormed(NativeHeader header) {
    return AmqpValues.isWellFormed(header.name()) && AmqpValues.isWellFormed(header.value());
  }

  boolean isClassic() {
    return ArtemisConnections.isClassic(connection);
  }

  /**
   * Returns the producer for a send, or null after reporting the send as failed.
   *
   * @param refusals receives the broker's reason if it refuses the destination temporarily
   */
  private @Nullable DestinationProducer producer(Send send, Map<String, String> refusals, long now)
      throws BrokerException, InterruptedException {
    String name = send.message().destination();
    DestinationProducer known = producers.get(name);
    if (known != null && known.isCurrent(now)) {
      return known;
    }
    BrokerException failure;
    try {
      return renewOrAttach(name, known, routes.find(name, now));
    } catch (BrokerException e) {
      failure = e;
    } catch (JMSException e) {
      throwIfInterrupted(e);
      routes.forget(name);
      failure = failures.queue(name, ArtemisSinkConfig.QUEUE.key(), e);
      if (ArtemisFailures.undelivered(e) == Undelivered.NO_DESTINATION
          && !config.destination().isFixed()) {
        send.rejected("destination", String.valueOf(e.getMessage()));
        return null;
      }
    }
    if (!failure.isOfPlace() || config.destination().isFixed()) {
      throw failure;
    }
    if (failure.isRetriable()) {
      refusals.put(name, failure.getMessage());
      send.refused("refused", failure.getMessage());
    } else {
      send.rejected("destination", failure.getMessage());
    }
    return null;
  }

  private DestinationProducer renewOrAttach(
      String name, @Nullable DestinationProducer known, Routes.Found found)
      throws BrokerException, JMSException {
    if (known != null) {
      if (known.renew(found)) {
        return known;
      }
      if (!known.isIdle()) {
        throw BrokerException.unavailable("queue " + name + " has moved to another address", null);
      }
      producers.remove(name);
      known.close();
    }
    OpenDestinations.evict(producers, OpenDestinations.LIMIT - 1, DestinationProducer::isIdle)
        .forEach(DestinationProducer::close);
    return attach(name, found);
  }

  private DestinationProducer attach(String name, Routes.Found found) throws JMSException {
    DestinationProducer producer =
        DestinationProducer.open(connection, completions, name, found, config, failures, losses);
    producers.put(name, producer);
    return producer;
  }

  /**
   * Polls for the credit that a message lacked, and returns whether it was sent. The wait is short
   * for a full address, since it delays all other destinations.
   */
  private boolean transmitLater(DestinationProducer producer, Send send)
      throws BrokerException, InterruptedException {
    if (producer.isStarved()) {
      return false;
    }
    long idle = 0;
    for (long waited = 0;
        waited < connection.getSendTimeout() && idle < IDLE_CREDIT_WAIT_MS;
        waited += CREDIT_POLL_MS) {
      idle = producer.isIdle() ? idle + CREDIT_POLL_MS : 0;
      Thread.sleep(CREDIT_POLL_MS);
      losses.check();
      if (transmit(producer, send)) {
        return true;
      }
    }
    return false;
  }

  /** Sends a message, and returns whether there was credit. */
  private boolean transmit(DestinationProducer producer, Send send)
      throws BrokerException, InterruptedException {
    OutboundMessage message = send.message();

    try {
      Message projected =
          projection.message(
              producer.session(), message.body(), fields(config, isClassic(), message));
      if (partitions != null) {
        projected.setStringProperty(DUPLICATE_ID, id(partitions, send.origin()));
      }
      return producer.send(projected, send);
    } catch (JMSException e) {
      throwIfInterrupted(e);
      throw failures.inUse("cannot send to " + message.destination(), e);
    }
  }

  static Fields fields(ArtemisSinkConfig config, boolean classic, OutboundMessage message) {
    boolean typed = config.messageFormat() != MessageFormat.BABELQUEUE;
    return new Fields(
        message.envelope(),
        message.attempts(),
        head(config, classic, message, typed),
        typed,
        message.delay(),
        message.renderGroup(config.group()));
  }

  private static MessageHead head(
      ArtemisSinkConfig config, boolean classic, OutboundMessage message, boolean typed) {
    MessageHead head =
        new MessageHead(config.javaObjects().withSafeType(message.properties()), message.headers());
    if (!typed) {
      return head;
    }
    if (classic) {
      return ArtemisProperties.forClassic(head);
    }
    if (ArtemisSinkConfig.CORE_IDS.of(config)) {
      return ArtemisProperties.forCore(ArtemisProperties.withCoreId(head));
    }
    // The consumers use AMQP. A record with the body kind header came from an AMQP 1.0 message, so
    // they expect its types. Other records get the types that every client supports.
    return message.header(MessageProperty.BODY_KIND.header()) == null
        ? ArtemisProperties.forCore(head)
        : head;
  }

  /**
   * Returns the duplicate-detection id. It includes the connector's name, since another connector
   * may send the same record to the same queue.
   */
  private String id(PartitionIds ids, RecordOrigin origin)
      throws BrokerException, InterruptedException {
    return config.connectorName()
        + "-"
        + ids.of(origin.partition(), origin.offset())
        + "-"
        + origin.offset();
  }

  /**
   * Throws if an interrupt caused the failure. The client wraps the interrupt and clears the
   * thread's flag.
   */
  private static void throwIfInterrupted(Throwable failure) throws InterruptedException {
    if (Causes.find(failure, InterruptedException.class).isPresent()) {
      InterruptedException interrupted = new InterruptedException("while sending to Artemis");
      interrupted.initCause(failure);
      throw interrupted;
    }
  }

  /** Closes the connection, waiting briefly for confirmations unless it is lost. Never throws. */
  void close() {
    if (losses.ignore()) {
      // Shorten the timeout, or each session would wait for confirmations that cannot arrive.
      connection.setCloseTimeout(MIN_TIMEOUT_MS);
    }
    ArtemisConnections.close(connection);
    completions.end();
    if (partitions != null) {
      partitions.close();
    }
  }
}
