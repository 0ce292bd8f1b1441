package com.babelqueue.connect.testbroker.sqs;

import static software.amazon.awssdk.services.sqs.model.QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES;
import static software.amazon.awssdk.services.sqs.model.QueueAttributeName.APPROXIMATE_NUMBER_OF_MESSAGES_NOT_VISIBLE;

import com.babelqueue.connect.harness.Administrator;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.BrokerChoice;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.OddMessage;
import com.babelqueue.connect.harness.OrdinaryClient;
import com.babelqueue.connect.harness.TestBroker;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;
import software.amazon.awssdk.services.sqs.model.QueueDoesNotExistException;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;

/**
 * A service that speaks SQS, and the AWS SDK. A queue whose name ends in {@code .fifo} is one, and
 * all that is sent there is one message group unless a test says otherwise. One test thread.
 *
 * <p>The service is chosen as {@link BrokerChoice} says. One that is given by {@link
 * #ADDRESS_PROPERTY} takes any access key; tests make and empty queues of their own in it.
 */
public final class SqsTestBroker implements TestBroker {
  /** System property with the address of a service that is running already, {@code host:port}. */
  public static final String ADDRESS_PROPERTY = "babelqueue.sqs.address";

  /** Where all queues lie. */
  public static final String REGION = "us-east-1";

  private static final String FIFO = ".fifo";
  private static final String KEY = "any";
  private static final int BATCH = 10;

  /**
   * The limit of ElasticMQ, which the tests count on; moto's queues keep AWS's default of 1 MiB.
   */
  private static final String MAX_MESSAGE_BYTES = "262144";

  private static final int VISIBILITY_SECONDS = 30;
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private final SqsServer server;
  private final boolean fifo;
  private final boolean large;
  private final SqsClient client;
  private final List<SqsGateway> gateways = new ArrayList<>();

  private SqsTestBroker(SqsServer server, boolean fifo, boolean large) {
    this.large = large;
    this.server = server;
    this.fifo = fifo;
    this.client = connect(server.address(), UrlConnectionHttpClient.builder());
    BrokerChoice.announce(name(), describe());
  }

  /** Starts, or finds, a service. */
  public static SqsTestBroker start() {
    return new SqsTestBroker(SqsServer.start(), false, false);
  }

  /** The same, where every queue becomes a FIFO queue: its name gets the ending that it lacks. */
  public static SqsTestBroker startFifo() {
    return new SqsTestBroker(SqsServer.start(), true, false);
  }

  /** Starts moto, whose queues take messages of 1 MiB; skips the test where it is not installed. */
  public static SqsTestBroker startMoto() {
    return new SqsTestBroker(Moto.start(), false, true);
  }

  /** Uses an account, which it closes in the end; its queues take messages of 1 MiB. */
  public static SqsTestBroker of(SqsAccount account) {
    return new SqsTestBroker(account.server(), false, true);
  }

  /** Makes a plain client of such a service; nothing is sent yet. */
  public static SqsClient connect(InetSocketAddress at, SdkHttpClient.Builder<?> http) {
    return SqsClient.builder()
        .endpointOverride(URI.create(endpoint(at)))
        .region(Region.of(REGION))
        .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(KEY, KEY)))
        .httpClientBuilder(http)
        // The SDK writes each body that it checks to the log at DEBUG.
        .checksumValidationEnabled(false)
        .build();
  }

  @Override
  public String name() {
    return "sqs";
  }

  @Override
  public String describe() {
    return server.description();
  }

  @Override
  public InetSocketAddress address() {
    return server.address();
  }

  /** The address as {@code sqs.endpoint} takes it. */
  public static String endpoint(InetSocketAddress at) {
    return "http://" + at.getHostString() + ":" + at.getPort();
  }

  @Override
  public Map<String, String> connection(InetSocketAddress at) {
    return new HashMap<>(
        Map.of(
            "sqs.endpoint", endpoint(at),
            "sqs.region", REGION,
            "sqs.access.key.id", KEY,
            "sqs.secret.access.key", KEY));
  }

  /** No server of the tests knows a wrong password; a user without rights is refused like one. */
  @Override
  public List<Map<String, String>> logins(InetSocketAddress at) {
    Map<String, String> good = connection(at);
    good.put("sqs.secret.access.key", CANARY + "-SECRET");
    good.put("sqs.session.token", CANARY + "-TOKEN");
    Map<String, String> denied = new HashMap<>(good);
    denied.putAll(new SqsAdministrator(this, gateway()).login(List.of()));
    Map<String, String> malformed = new HashMap<>(good);
    malformed.put("sqs.endpoint", "http://me:" + CANARY + "@127.0.0.1:1");
    return List.of(good, denied, malformed);
  }

  @Override
  public Administrator administrator() {
    return new SqsAdministrator(this, gateway());
  }

  /** Opens a way to the service that can refuse what passes; it is there until {@link #close}. */
  public SqsGateway gateway() {
    SqsGateway gateway = new SqsGateway(URI.create(endpoint(address())));
    gateways.add(gateway);
    return gateway;
  }

  @Override
  public Map<String, String> source(String queues, InetSocketAddress at) {
    Map<String, String> settings =
        connector("source.sqs.SqsSourceConnector", "sqs.queues", name(queues), at);
    if (name(queues).contains(".fifo")) {
      settings.put("kafka.key", "none");
    }
    return settings;
  }

  @Override
  public Map<String, String> sink(String queue, InetSocketAddress at) {
    return connector("sink.sqs.SqsSinkConnector", "sqs.queue", name(queue), at);
  }

  private String name(String queue) {
    return fifo && !queue.endsWith(FIFO) ? queue + FIFO : queue;
  }

  @Override
  public void createQueue(String queue) {
    createQueue(queue, VISIBILITY_SECONDS);
  }

  /** The same with another visibility timeout. */
  public void createQueue(String queue, int visibilitySeconds) {
    createQueue(
        queue, Map.of(QueueAttributeName.VISIBILITY_TIMEOUT, Integer.toString(visibilitySeconds)));
  }

  /** The same, whose messages move to another queue after so many receives. */
  public void createQueue(
      String queue, int visibilitySeconds, String deadLetterQueue, int receives) {
    String arn = arn(deadLetterQueue);
    createQueue(
        queue,
        Map.of(
            QueueAttributeName.VISIBILITY_TIMEOUT,
            Integer.toString(visibilitySeconds),
            QueueAttributeName.REDRIVE_POLICY,
            "{\"deadLetterTargetArn\":\"" + arn + "\",\"maxReceiveCount\":" + receives + "}"));
  }

  /** The same with attributes as the client has them. */
  public void createQueue(String queue, Map<QueueAttributeName, String> attributes) {
    deleteQueue(queue);
    Map<QueueAttributeName, String> all = new HashMap<>(attributes);
    if (!large) {
      all.put(QueueAttributeName.MAXIMUM_MESSAGE_SIZE, MAX_MESSAGE_BYTES);
    }
    if (name(queue).endsWith(FIFO)) {
      all.put(QueueAttributeName.FIFO_QUEUE, "true");
    }
    client.createQueue(r -> r.queueName(name(queue)).attributes(all));
  }

  /** Deletes a queue if it is there. */
  public void deleteQueue(String queue) {
    try {
      client.deleteQueue(r -> r.queueUrl(url(queue)));
    } catch (QueueDoesNotExistException e) {
      // As wanted.
    }
  }

  /** A queue's ARN. */
  public String arn(String queue) {
    return attributes(queue, QueueAttributeName.QUEUE_ARN).get(QueueAttributeName.QUEUE_ARN);
  }

  /** A queue's address. */
  public String url(String queue) {
    return client.getQueueUrl(r -> r.queueName(name(queue))).queueUrl();
  }

  @Override
  public void send(String queue, List<String> bodies) {
    send(queue, bodies, number -> name(queue).endsWith(FIFO) ? queue : null);
  }

  /** Sends bodies in this order to a FIFO queue, each in the group that its place gives. */
  public void send(String queue, List<String> bodies, IntFunction<String> group) {
    String url = url(queue);
    List<List<SendMessageBatchRequestEntry>> batches = new ArrayList<>();
    for (int i = 0; i < bodies.size(); i++) {
      if (i % BATCH == 0) {
        batches.add(new ArrayList<>());
      }
      batches.get(i / BATCH).add(entry(Integer.toString(i), bodies.get(i), group.apply(i)).build());
    }
    // A standard queue has no order, and one call at a time takes longer than a benchmark's run.
    boolean atOnce = bodies.size() > 1_000 && !name(queue).endsWith(FIFO);
    (atOnce ? batches.parallelStream() : batches.stream()).forEach(batch -> sendBatch(url, batch));
  }

  @Override
  public void send(String queue, NativeMessage message) {
    String group = name(queue).endsWith(FIFO) ? queue : null;
    sendBatch(
        url(queue),
        List.of(
            entry("0", message.text(), group)
                .messageAttributes(MessageAttributes.of(message))
                .build()));
  }

  @Override
  public Optional<OrdinaryClient> ordinary() {
    return Optional.of(new SqsOrdinaryClient(this));
  }

  @Override
  public Map<String, OddMessage> oddMessages() {
    return SqsOddMessages.of(this);
  }

  private void sendBatch(String url, List<SendMessageBatchRequestEntry> entries) {
    if (!client.sendMessageBatch(r -> r.queueUrl(url).entries(entries)).failed().isEmpty()) {
      throw new IllegalStateException("the broker refused a message of the test");
    }
  }

  private static SendMessageBatchRequestEntry.Builder entry(String id, String body, String group) {
    return SendMessageBatchRequestEntry.builder()
        .id(id)
        .messageBody(body)
        .messageGroupId(group)
        .messageDeduplicationId(group == null ? null : UUID.randomUUID().toString());
  }

  @Override
  public List<NativeMessage> take(String queue, int count, Duration limit) {
    return consumer(queue).take(count, limit).stream().map(MessageAttributes::apart).toList();
  }

  @Override
  public void deliverInVain(String queue) {
    SqsConsumer consumer = consumer(queue);
    consumer.giveBack(
        Await.value(
            "a message in queue " + queue, LIMIT, () -> consumer.receive(1).stream().findFirst()));
  }

  /** What reads a queue with the plain client. */
  public SqsConsumer consumer(String queue) {
    return new SqsConsumer(client, url(queue));
  }

  @Override
  public long ready(String queue) {
    return count(queue, APPROXIMATE_NUMBER_OF_MESSAGES);
  }

  @Override
  public long unsettled(String queue) {
    return count(queue, APPROXIMATE_NUMBER_OF_MESSAGES, APPROXIMATE_NUMBER_OF_MESSAGES_NOT_VISIBLE);
  }

  /** Messages of a queue that are in one of these states. */
  public long count(String queue, QueueAttributeName... states) {
    return attributes(queue, states).values().stream().mapToLong(Long::parseLong).sum();
  }

  private Map<QueueAttributeName, String> attributes(String queue, QueueAttributeName... names) {
    return client
        .getQueueAttributes(r -> r.queueUrl(url(queue)).attributeNames(names))
        .attributes();
  }

  /** Standard queues promise none. */
  @Override
  public boolean keepsOrder() {
    return fifo;
  }

  @Override
  public boolean dropsRepeatedIds() {
    return fifo;
  }

  /** The plain client. */
  public SqsClient client() {
    return client;
  }

  @Override
  public void close() {
    gateways.forEach(SqsGateway::close);
    client.close();
    server.stop().run();
  }

  @Override
  public boolean breakQueue(String name) throws Exception {
    deleteQueue(name);
    return true;
  }
}
