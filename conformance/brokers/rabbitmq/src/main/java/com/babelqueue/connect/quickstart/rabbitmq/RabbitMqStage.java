package com.babelqueue.connect.quickstart.rabbitmq;

import com.babelqueue.connect.harness.BrokerChoice;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.quickstart.scene.FullQueue;
import com.babelqueue.connect.quickstart.scene.OrderStory;
import com.babelqueue.connect.quickstart.scene.PlainEnvelope;
import com.babelqueue.connect.quickstart.scene.RefusingStage;
import com.babelqueue.connect.quickstart.scene.SeenMessage;
import com.babelqueue.connect.quickstart.scene.SentMessage;
import com.babelqueue.connect.quickstart.scene.TestBrokerStage;
import com.babelqueue.connect.testbroker.rabbitmq.AmqpProperties;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.impl.ClientVersion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Publishes to a queue with amqp-client, projecting envelopes as PRJ-5 says. */
final class RabbitMqStage extends TestBrokerStage<RabbitMqTestBroker> implements RefusingStage {
  private static final String ADDRESSES = "rabbitmq.addresses";
  private static final String ATTEMPTS = "x-attempts";

  /** The queue with room for one message. */
  private static final String SMALL = "quickstart";

  private final boolean addressedByNodes;
  private boolean hasSmall;

  private RabbitMqStage(RabbitMqTestBroker broker, String queue, boolean addressedByNodes) {
    super(broker, queue);
    this.addressedByNodes = addressedByNodes;
  }

  static RabbitMqStage open(RabbitMqTestBroker broker, String queue, Map<String, String> config) {
    RabbitMqStage stage = new RabbitMqStage(broker, queue, config.containsKey(ADDRESSES));
    // One that is there keeps what is in it: it may be somebody's.
    stage.attempt(
        "come to be", () -> broker.channel().queueDeclare(queue, true, false, false, Map.of()));
    return stage;
  }

  @Override
  public String client() {
    return "amqp-client " + ClientVersion.VERSION;
  }

  @Override
  public Optional<String> note() {
    if (testBroker().isRabbitMq() || credentialsAreSecret()) {
      return Optional.empty();
    }
    return Optional.of(
        System.getProperty(BrokerChoice.PROPERTY, "").isBlank()
            ? "no rabbitmq-server was found on this machine, so this embedded broker stands in"
            : "this embedded broker stands in for RabbitMQ, as -D"
                + BrokerChoice.PROPERTY
                + " says");
  }

  /** A file with nodes leads to its own broker, which is known by this setting. */
  @Override
  public Map<String, String> settings() {
    return addressedByNodes ? Map.of(ADDRESSES, address()) : super.settings();
  }

  /** They are somebody's where the broker is. */
  @Override
  public boolean credentialsAreSecret() {
    return !System.getProperty(RabbitMqTestBroker.ADDRESS_PROPERTY, "").isBlank();
  }

  @Override
  protected Map<String, Object> projection(PlainEnvelope envelope) {
    return projection(envelope, 0);
  }

  private static Map<String, Object> projection(PlainEnvelope envelope, int attempts) {
    return Map.of(
        "properties",
        Map.of(
            "type",
            envelope.urn(),
            "correlation_id",
            envelope.traceId(),
            "message_id",
            envelope.id(),
            "app_id",
            "babelqueue",
            "content_type",
            "application/json",
            "content_encoding",
            "utf-8",
            "delivery_mode",
            2),
        "headers",
        Map.of(
            "x-schema-version",
            PlainEnvelope.SCHEMA_VERSION,
            "x-source-lang",
            envelope.lang(),
            ATTEMPTS,
            attempts));
  }

  @Override
  public void send(Consumer<SentMessage> sent) {
    OrderStory story = new OrderStory("rabbitmq", queue());
    PlainEnvelope created = story.created();
    // AMQP 0-9-1 has no delivery count: Laravel publishes the old body again and counts in a
    // header.
    send(queue(), created, 1);
    sent.accept(
        SentMessage.of(
            "retried as Laravel does (x-attempts 1, old body; AMQP has no count), so bq-attempts is 1",
            created,
            1));
    story.sendRest(this, "a header beside the envelope", sent);
  }

  private void send(String to, PlainEnvelope envelope, int attempts) {
    byte[] body = envelope.body().getBytes(StandardCharsets.UTF_8);
    attempt(
        "take a message",
        () ->
            testBroker()
                .send(to, new NativeMessage(body, projection(envelope, attempts), Map.of())));
  }

  @Override
  protected List<SeenMessage> browse() throws IOException {
    Channel channel = testBroker().channel();
    List<SeenMessage> found = new ArrayList<>();
    List<Long> tags = new ArrayList<>();
    for (GetResponse got = channel.basicGet(queue(), false);
        got != null;
        got = channel.basicGet(queue(), false)) {
      found.add(seen(got));
      tags.add(got.getEnvelope().getDeliveryTag());
    }
    // One by one: of several in one basic.nack, Qpid Broker-J requeues only the last.
    for (long tag : tags) {
      channel.basicNack(tag, false, true);
    }
    return found;
  }

  @Override
  public FullQueue fill(int order) {
    if (!hasSmall) {
      attempt("get a small one beside it", () -> testBroker().createQueue(SMALL, limit()));
      hasSmall = true;
    }
    send(SMALL, new OrderStory("rabbitmq", SMALL).order(order), 0);
    return new FullQueue(SMALL, ATTEMPTS, Map.of("rabbitmq.queue", SMALL));
  }

  /** Qpid Broker-J has names of its own. */
  private Map<String, Object> limit() {
    return testBroker().isRabbitMq()
        ? Map.of("x-max-length", 1, "x-overflow", "reject-publish")
        : Map.of("qpid.max_count", 1, "qpid.policy_type", "REJECT");
  }

  @Override
  public SeenMessage take() {
    List<SeenMessage> taken = new ArrayList<>();
    attempt(
        "give a message",
        () ->
            testBroker()
                .receive(SMALL, 1, LOOK_LIMIT)
                .forEach(message -> taken.add(seen(message))));
    return taken.getFirst();
  }

  private static SeenMessage seen(GetResponse message) {
    Map<String, String> seen = new LinkedHashMap<>();
    AmqpProperties.byName(message.getProps())
        .forEach((name, value) -> seen.put(name, value.toString()));
    if (message.getProps().getHeaders() != null) {
      message
          .getProps()
          .getHeaders()
          .forEach((name, value) ->
              seen.put(name, value + " (" + value.getClass().getSimpleName() + ")"));
    }
    return new SeenMessage(new String(message.getBody(), StandardCharsets.UTF_8), seen);
  }
}
