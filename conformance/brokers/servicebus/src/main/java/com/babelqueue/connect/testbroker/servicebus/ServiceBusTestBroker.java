package com.babelqueue.connect.testbroker.servicebus;

import com.azure.core.amqp.AmqpRetryOptions;
import com.azure.core.amqp.models.AmqpMessageBody;
import com.azure.core.amqp.models.AmqpMessageBodyType;
import com.azure.core.exception.AzureException;
import com.azure.messaging.servicebus.ServiceBusClientBuilder;
import com.azure.messaging.servicebus.ServiceBusMessage;
import com.azure.messaging.servicebus.ServiceBusMessageBatch;
import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import com.azure.messaging.servicebus.ServiceBusReceiverClient;
import com.azure.messaging.servicebus.ServiceBusSenderClient;
import com.azure.messaging.servicebus.ServiceBusSessionReceiverClient;
import com.azure.messaging.servicebus.models.ServiceBusReceiveMode;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.emulator.servicebus.MicrosoftContainers;
import com.babelqueue.connect.emulator.servicebus.MicrosoftEmulator;
import com.babelqueue.connect.emulator.servicebus.ServiceBusAccount;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.emulator.servicebus.ServiceBusServer;
import com.babelqueue.connect.emulator.servicebus.Tier;
import com.babelqueue.connect.harness.Administrator;
import com.babelqueue.connect.harness.BrokerChoice;
import com.babelqueue.connect.harness.BrokerChoice.Kind;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.OddMessage;
import com.babelqueue.connect.harness.OrdinaryClient;
import com.babelqueue.connect.harness.TestBroker;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.util.concurrent.Queues;

/**
 * A Service Bus and Azure's SDK. One test thread.
 *
 * <p>The service itself runs in Azure only. {@link #start} takes Microsoft's emulator where {@link
 * #ADDRESS_PROPERTY} says that one runs, or Docker can start one ({@link MicrosoftContainers}),
 * else the one of this repository. A {@link ServiceBusAccount} is used only on request. Tests of
 * what only the latter can do start it themselves.
 */
public final class ServiceBusTestBroker implements TestBroker {
  /** System property with the address of a {@link MicrosoftEmulator}, {@code host:port}. */
  public static final String ADDRESS_PROPERTY = "babelqueue.servicebus.address";

  /** Behind a queue's name, that of the sub-queue with its dead letters. */
  public static final String DEAD_LETTERS = "/$deadletterqueue";

  /** The setting by which connectors reach it. */
  public static final String CONNECTION_STRING = "servicebus.connection.string";

  /** The SDK closes a receiver's link when more come at once than it can buffer. */
  private static final int MOST_AT_ONCE = Queues.SMALL_BUFFER_SIZE;

  private static final int MOST_IN_A_BATCH = 4_500;

  /** Of the 1 MiB that a batch may have, whatever its link allows; the rest is for properties. */
  private static final int BATCH_BYTES = 900 << 10;

  private static final Duration CALL_LIMIT = Duration.ofMinutes(3);

  /** For a message that is there, and that nobody else takes, even on a busy machine. */
  private static final Duration ARRIVAL_LIMIT = Duration.ofSeconds(20);

  private static final long POLL_MILLIS = 20;

  /** Of messages that name none. */
  static final String SESSION = "any";

  final ServiceBusServer server;
  private final EntityOptions ordinary;
  private final Map<String, EntityOptions> created = new HashMap<>();

  private ServiceBusTestBroker(ServiceBusServer server, EntityOptions ordinary) {
    this.server = server;
    this.ordinary = ordinary;
    BrokerChoice.announce(name(), describe());
  }

  /** Starts, or finds, a Service Bus. */
  public static ServiceBusTestBroker start() {
    return start(EntityOptions.standard());
  }

  /** The same with other queues; with sessions, messages that name none share one. */
  public static ServiceBusTestBroker start(EntityOptions queues) {
    return start(Tier.PREMIUM, queues);
  }

  /** The same on another tier, where the emulator is this repository's. */
  public static ServiceBusTestBroker start(Tier tier, EntityOptions queues) {
    return new ServiceBusTestBroker(choose(tier), queues);
  }

  /** Takes over one that runs. */
  public static ServiceBusTestBroker on(ServiceBusServer server) {
    return new ServiceBusTestBroker(server, EntityOptions.standard());
  }

  private static ServiceBusServer choose(Tier tier) {
    return ServiceBusAccount.ifRequested().orElseGet(() -> emulator(tier));
  }

  private static ServiceBusServer emulator(Tier tier) {
    return new BrokerChoice<ServiceBusServer>("servicebus")
        .offer(Kind.ADDRESS, () -> BrokerChoice.given(ADDRESS_PROPERTY).map(MicrosoftEmulator::at))
        .offer(Kind.DOCKER, MicrosoftContainers::start)
        .offer(Kind.EMBEDDED, () -> Optional.of(ServiceBusEmulator.start(tier)))
        // There is a container only for whoever has accepted its licence.
        .preferringContainer()
        .start();
  }

  @Override
  public String name() {
    return "servicebus";
  }

  @Override
  public String describe() {
    return server.describe();
  }

  @Override
  public InetSocketAddress address() {
    return server.address();
  }

  @Override
  public Map<String, String> connection(InetSocketAddress at) {
    return new HashMap<>(Map.of(CONNECTION_STRING, server.connectionString(at)));
  }

  @Override
  public List<Map<String, String>> logins(InetSocketAddress at) {
    return Stream.of(
            ServiceBusServer.connectionString(at, ServiceBusEmulator.KEY_NAME, CANARY),
            ServiceBusServer.connectionString(at, "stranger", CANARY),
            "Endpoint=;SharedAccessKey=" + CANARY)
        .map(text -> Map.of(CONNECTION_STRING, text))
        .toList();
  }

  @Override
  public Map<String, String> lookups() {
    return Map.of("servicebus.management.url", managementUrl());
  }

  @Override
  public Administrator administrator() {
    return new ServiceBusAdministrator(this);
  }

  @Override
  public Map<String, String> source(String queues, InetSocketAddress at) {
    Map<String, String> settings =
        connector(
            "source.servicebus.ServiceBusSourceConnector",
            "servicebus.queues",
            Stream.of(queues.split(",", -1)).map(server::entity).collect(Collectors.joining(",")),
            at);
    if (Stream.of(queues.split(",", -1)).anyMatch(queue -> options(queue).sessions())) {
      settings.put("servicebus.sessions.enabled", "true");
      settings.put("kafka.key", "none");
    }
    return settings;
  }

  @Override
  public Map<String, String> sink(String queue, InetSocketAddress at) {
    return connector(
        "sink.servicebus.ServiceBusSinkConnector", "servicebus.entity", server.entity(queue), at);
  }

  @Override
  public void createQueue(String name) {
    createQueue(name, ordinary);
  }

  /** Creates a queue of another kind, or empties the one that is there. */
  public void createQueue(String name, EntityOptions options) {
    server.createQueue(server.entity(name), options);
    created.put(name, options);
  }

  private EntityOptions options(String queue) {
    return created.getOrDefault(queue, EntityOptions.standard());
  }

  @Override
  public void send(String queue, List<String> bodies) {
    send(queue, bodies.stream().map(ServiceBusMessage::new).toArray(ServiceBusMessage[]::new));
  }

  @Override
  public void send(String queue, NativeMessage message) {
    send(queue, NativeFields.write(message));
  }

  @Override
  public Optional<OrdinaryClient> ordinary() {
    return Optional.of(new ServiceBusOrdinaryClient(this));
  }

  /** Where it lists its queues. */
  public String managementUrl() {
    return server.managementUrl();
  }

  /** None for Microsoft's emulator, to which only the SDK speaks. */
  @Override
  public Map<String, OddMessage> oddMessages() {
    return server instanceof ServiceBusEmulator emulator
        ? ServiceBusOddMessages.of(emulator)
        : Map.of();
  }

  /** Sends messages as the SDK has them, to a queue or to a topic. */
  public void send(String queue, ServiceBusMessage... messages) {
    EntityOptions options = options(queue);
    try (ServiceBusSenderClient sender =
        clients(CALL_LIMIT).sender().queueName(server.entity(queue)).buildClient()) {
      ServiceBusMessageBatch batch = sender.createMessageBatch();
      String lastKey = null;
      for (ServiceBusMessage message : messages) {
        if (options.sessions() && message.getSessionId() == null) {
          message.setSessionId(SESSION);
        }
        String key = options.partitioned() ? partitionKey(message, options) : null;
        boolean joins =
            Objects.equals(key, lastKey)
                && batch.getCount() < MOST_IN_A_BATCH
                && batch.getSizeInBytes() + dataBytes(message) < BATCH_BYTES;
        lastKey = key;
        if (!joins || !batch.tryAddMessage(message)) {
          sender.sendMessages(batch);
          batch = sender.createMessageBatch();
          if (!batch.tryAddMessage(message)) {
            throw new IllegalArgumentException("a message is too large for queue " + queue);
          }
        }
      }
      sender.sendMessages(batch);
    }
  }

  private static int dataBytes(ServiceBusMessage message) {
    AmqpMessageBody body = message.getRawAmqpMessage().getBody();
    return body.getBodyType() == AmqpMessageBodyType.DATA ? body.getFirstData().length : 0;
  }

  /** What a batch has one of; gives the message an id where nothing else selects its partition. */
  private static String partitionKey(ServiceBusMessage message, EntityOptions options) {
    String key =
        message.getSessionId() == null ? message.getPartitionKey() : message.getSessionId();
    if (key != null || !options.duplicateDetection()) {
      return key;
    }
    if (message.getMessageId() == null) {
      message.setMessageId(UUID.randomUUID().toString());
    }
    return message.getMessageId();
  }

  @Override
  public List<NativeMessage> take(String queue, int count, Duration limit)
      throws InterruptedException {
    return receive(queue, count, limit).stream().map(NativeFields::read).toList();
  }

  /**
   * Takes messages with all that the SDK tells of them.
   *
   * @param path a queue, {@code TOPIC/subscriptions/NAME}, or one of these with {@link
   *     #DEAD_LETTERS}
   * @return what came before the limit was over
   */
  public List<ServiceBusReceivedMessage> receive(String path, int count, Duration limit)
      throws InterruptedException {
    long end = System.nanoTime() + limit.toNanos();
    List<ServiceBusReceivedMessage> taken = new ArrayList<>();
    while (taken.size() < count && System.nanoTime() - end < 0) {
      // Never asks for more than there is: what comes while a receiver closes would be lost.
      int there =
          Math.toIntExact(Math.min(count - taken.size(), server.ready(server.entity(path))));
      if (there == 0) {
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      } else if (options(path).sessions()) {
        taken.addAll(takeSession(path, there, Duration.ofNanos(end - System.nanoTime())));
      } else {
        taken.addAll(takeReady(path, there));
      }
    }
    return taken;
  }

  private List<ServiceBusReceivedMessage> takeReady(String path, int count) {
    List<ServiceBusReceivedMessage> taken = new ArrayList<>();
    try (ServiceBusReceiverClient receiver =
        clients(CALL_LIMIT)
            .receiver()
            .queueName(server.entity(path))
            .receiveMode(ServiceBusReceiveMode.RECEIVE_AND_DELETE)
            .buildClient()) {
      boolean more = true;
      while (more && taken.size() < count) {
        more = taken.addAll(receive(receiver, count - taken.size()));
      }
    }
    return taken;
  }

  /** Takes what the next free session has; nothing when none is free in time. */
  private List<ServiceBusReceivedMessage> takeSession(String queue, int count, Duration limit) {
    try (ServiceBusSessionReceiverClient sessions =
            clients(limit.plusSeconds(1))
                .sessionReceiver()
                .queueName(server.entity(queue))
                .disableAutoComplete()
                .buildClient();
        ServiceBusReceiverClient session = sessions.acceptNextSession()) {
      List<ServiceBusReceivedMessage> taken = receive(session, count);
      taken.forEach(session::complete);
      return taken;
    } catch (IllegalStateException | AzureException e) {
      System.out.println("[broker] no session of queue " + queue + " was free: " + e.getMessage());
      return List.of();
    }
  }

  private static List<ServiceBusReceivedMessage> receive(
      ServiceBusReceiverClient receiver, int count) {
    return receiver.receiveMessages(Math.min(count, MOST_AT_ONCE), ARRIVAL_LIMIT).stream().toList();
  }

  /** An application's receiver of a queue without sessions, which locks what it gets. */
  public ServiceBusReceiverClient receiver(String queue) {
    return clients(CALL_LIMIT)
        .receiver()
        .queueName(server.entity(queue))
        .disableAutoComplete()
        .maxAutoLockRenewDuration(Duration.ZERO)
        .buildClient();
  }

  private ServiceBusClientBuilder clients(Duration limit) {
    return new ServiceBusClientBuilder()
        .connectionString(server.fixtureConnectionString())
        .retryOptions(new AmqpRetryOptions().setTryTimeout(limit).setMaxRetries(0));
  }

  @Override
  public void deliverInVain(String queue) {
    try (ServiceBusReceiverClient receiver = receiver(queue)) {
      receiver.abandon(receive(receiver, 1).getFirst());
    }
  }

  @Override
  public long ready(String queue) {
    return server.ready(server.entity(queue));
  }

  @Override
  public long unsettled(String queue) {
    return server.depth(server.entity(queue));
  }

  @Override
  public void close() {
    server.close();
  }

  @Override
  public boolean breakQueue(String name) throws Exception {
    if (!(server instanceof ServiceBusEmulator emulator)) {
      return false;
    }
    emulator.deleteQueue(name);
    return true;
  }
}
