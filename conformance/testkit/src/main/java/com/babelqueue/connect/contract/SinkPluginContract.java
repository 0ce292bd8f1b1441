package com.babelqueue.connect.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicWriter;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.Test;

/**
 * Jar, example and secrets of a sink, whose log shows no payload either. A broker's module
 * subclasses it and names its {@link TestBroker}.
 */
public abstract class SinkPluginContract extends PluginContract {
  /** Takes what {@link PluginJarContents#check} wants to know of the jar. */
  protected SinkPluginContract(int megabytes, String... entries) {
    super("sink", megabytes, entries);
  }

  /** Otherwise the first dead letter would keep its partition's offsets for ever. */
  @Test
  @OnOneBroker
  final void aDeadLetterTopicThatNobodyMakesIsNamed() throws Exception {
    broker().createQueue("letterless");
    Map<String, String> settings = settings("letterless", broker().address());
    settings.put("name", "letterless");
    settings.put("kafka.bootstrap.servers", fixture().kafka().bootstrapServers());

    assertThat(fixture().rest().validate(settings.get("connector.class"), settings))
        .extracting(ConfigErrors::key)
        .containsExactly("dead.letter.topic");
  }

  /**
   * Runs the example with properties and typed headers, for a broker that has types.
   *
   * @return what became of a record with the header {@code region: west}
   */
  protected final NativeMessage runExampleWithProperties() throws Exception {
    ConnectorExample example = ConnectorExample.read(broker().name() + "-sink-properties.json");
    example.settings().putAll(broker().connection(broker().address()));
    String deadLetters = example.settings().get("errors.deadletterqueue.topic.name");
    broker().createQueue("offers");
    createTopics("offers", deadLetters);
    List<String> odd = List.of("items=3000000000", "total=NaN", "total=7e2000000000", "express=1");
    odd.forEach(this::offer);
    offer("items=3 customer=3000000000 total=99.90 express=true postcode=00123 region=west");

    fixture().rest().verbatim().put(example.name(), example.settings());

    NativeMessage message = broker().take("offers", 1, ConnectFixture.LIMIT).getFirst();
    assertThat(message.headers())
        .containsAllEntriesOf(
            Map.of(
                "items",
                3,
                "customer",
                3_000_000_000L,
                "total",
                99.9,
                "express",
                true,
                "postcode",
                "00123"));
    assertThat(fixture().records(deadLetters, odd.size())).hasSameSizeAs(odd);
    fixture().rest().delete(example.name());
    return message;
  }

  private void offer(String headers) {
    try (TopicWriter writer = fixture().kafka().writer()) {
      writer.write(
          "offers",
          null,
          Envelopes.of(1).getBytes(UTF_8),
          Stream.of(headers.split(" ", -1))
              .map(header -> header.split("=", 2))
              .<Header>map(header -> new RecordHeader(header[0], header[1].getBytes(UTF_8)))
              .toList());
    }
  }

  @Override
  final Map<String, String> settings(String name, InetSocketAddress at) {
    Map<String, String> settings =
        Stage.envelopeSinkSettings(name, SinkTest.IN_FLIGHT, broker().sink(name, at));
    settings.put("errors.tolerance", "all");
    settings.put("errors.log.enable", "true");
    return settings;
  }

  /** The worker would make the one for dead letters with three replicas, and has one node here. */
  @Override
  final void prepareKafka(String topic, String deadLetters) {
    createTopics(topic, deadLetters);
  }

  @Override
  final void makeConnect(String name) {
    send(name, Envelopes.of(1));
  }

  @Override
  final void send(String name, String body) {
    try (TopicWriter writer = fixture().kafka().writer()) {
      writer.write(name, null, body.getBytes(UTF_8), List.of());
    }
  }

  @Override
  final List<String> take(String name, int count) throws Exception {
    return broker().take(name, count, ConnectFixture.LIMIT).stream()
        .map(NativeMessage::text)
        .toList();
  }

  @Override
  final void passGoodAndBad(String name) throws Exception {
    String good = Envelopes.of(1).replace("\"note\":\"", "\"note\":\"" + TestBroker.CANARY);
    send(name, "{\"" + TestBroker.CANARY + "\":");
    send(name, good);
    assertThat(take(name, 1)).containsExactly(good);
  }
}
