package com.babelqueue.connect.contract;

import static com.babelqueue.connect.harness.RecordText.text;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConfigErrors;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Jar, example and secrets of a source. A broker's module subclasses it and names its {@link
 * com.babelqueue.connect.harness.TestBroker}.
 */
public abstract class SourcePluginContract extends PluginContract {
  /** Takes what {@link PluginJarContents#check} wants to know of the jar. */
  protected SourcePluginContract(int megabytes, String... entries) {
    super("source", megabytes, entries);
  }

  /** Settings with which what a cut connection leaves locked comes again soon. */
  protected Map<String, String> shortLocks() {
    return Map.of();
  }

  /** Connect would wait for the topic for ever, and no other message would pass. */
  @Test
  @OnOneBroker
  final void aDeadLetterWithoutATopicStaysOnItsQueueAndStopsNobody() throws Exception {
    broker().createQueue("letterless");
    fixture().kafka().createTopic("letterless", 1, Map.of());
    Map<String, String> settings = settings("letterless", broker().address());
    settings.put("name", "letterless");
    settings.put("kafka.bootstrap.servers", fixture().kafka().bootstrapServers());
    assertThat(fixture().rest().validate(settings.get("connector.class"), settings))
        .extracting(ConfigErrors::key)
        .containsExactly("dead.letter.topic");
    settings.put("validate.connection", "false");
    broker().send("letterless", List.of("no envelope", Envelopes.of(1)));
    fixture().rest().put("letterless", settings);

    assertThat(take("letterless", 1)).containsExactly(Envelopes.of(1));
    Await.until(
        "only the other one is left",
        ConnectFixture.LIMIT,
        () -> broker().unsettled("letterless") == 1);
    fixture().rest().delete("letterless");
  }

  @Override
  final Map<String, String> settings(String name, InetSocketAddress at) {
    Map<String, String> settings = Stage.envelopeSettings(broker().source(name, at));
    settings.put("kafka.topic", name);
    settings.putAll(shortLocks());
    return settings;
  }

  /** The example has Connect make them, so that a message that is none stops nobody. */
  @Override
  final void prepareKafka(String topic, String deadLetters) {}

  @Override
  final void makeConnect(String name) {}

  @Override
  final void send(String name, String body) throws Exception {
    broker().send(name, List.of(body));
  }

  @Override
  final List<String> take(String name, int count) {
    return fixture().records(name, count).stream().map(record -> text(record.value())).toList();
  }

  @Override
  final void passGoodAndBad(String name) throws Exception {
    broker().send(name, List.of(Envelopes.of(1), "poison"));
    fixture().awaitEmpty(name);
  }
}
