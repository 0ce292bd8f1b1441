package com.babelqueue.connect.source.artemis;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.LeastRights;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.source.Delivery;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Topics and selectors, against a real broker. */
@SystemTest
class AttachmentTest extends ReceiverFixture {
  @Test
  void aTopicIsReadWithWhatCameWhileNobodyDid() throws Exception {
    Map<String, String> topic = topic();
    assertThat(blamed(topic)).isEmpty();
    publish("before the first start");
    open(topic);
    publish("1");
    List<Delivery> received = receive(1);
    receiver.accept(received);
    receiver.close();
    publish("2");
    open(topic);

    assertThat(bodies(received)).containsExactly("1");
    assertThat(bodies(receive(1))).containsExactly("2");
  }

  @Test
  void severalTopicsAreReadWithOneSubscriptionsName() throws Exception {
    List<String> topics = List.of(queue + "-a", queue + "-b");
    for (String topic : topics) {
      broker.createTopic(topic);
    }
    open(Map.of("artemis.queues", String.join(",", topics), "artemis.subscription", queue));
    for (String topic : topics) {
      publish(topic, topic);
    }

    assertThat(bodies(receive(2))).containsExactlyInAnyOrderElementsOf(topics);
  }

  @Test
  void tasksShareWhatIsPublished() throws Exception {
    Map<String, String> topic = topic();
    open(topic);
    ArtemisReceiver other = receiver;
    topic.put("name", "another");
    open(topic);
    publish("1");
    List<Delivery> received = new ArrayList<>();

    Await.until(
        "one of them has it",
        LIMIT,
        () -> {
          received.addAll(other.receive(1, PLENTY, WAIT));
          received.addAll(receiver.receive(1, PLENTY, WAIT));
          return !received.isEmpty();
        });

    assertThat(receiver.receive(1, PLENTY, WAIT)).isEmpty();
    assertThat(other.receive(1, PLENTY, WAIT)).isEmpty();
    assertThat(bodies(received)).containsExactly("1");
    other.close();
  }

  @Test
  void whatDoesNotFitTheSelectorStays() throws Exception {
    for (String region : List.of("eu", "us", "eu")) {
      Message message = broker.session().createTextMessage(region);
      message.setStringProperty("region", region);
      broker.send(queue, message);
    }
    open(Map.of("artemis.selector", "region = 'eu'"));

    receiver.accept(receive(2));

    awaitUnsettled(1);
    assertThat(take(queue, 1)).containsExactly("us");
    assertThat(blamed(Map.of("artemis.selector", "region is is")))
        .containsExactly("artemis.selector");
  }

  @Test
  void topicsHaveNoPatterns() throws Exception {
    assertThat(blamed(Map.of("artemis.queues", "a-*", "artemis.subscription", "s")))
        .containsExactly("artemis.queues");
  }

  /** Makes one, with a subscription of the same name, and a user with the rights for it. */
  private Map<String, String> topic() throws Exception {
    String topic = queue + "-topic";
    broker.createTopic(topic);
    List<String> rights =
        LeastRights.of(broker.administrator().section(), "artemis.subscription").stream()
            .map(right -> right.replace("orders", topic))
            .toList();
    Map<String, String> settings = new HashMap<>(broker.administrator().login(rights));
    settings.put("artemis.queues", topic);
    settings.put("artemis.subscription", queue);
    return settings;
  }

  private void publish(String body) throws JMSException {
    publish(queue + "-topic", body);
  }

  private static void publish(String topic, String body) throws JMSException {
    try (MessageProducer producer =
        broker.session().createProducer(broker.session().createTopic(topic))) {
      producer.send(broker.session().createTextMessage(body));
    }
  }

  private List<String> blamed(Map<String, String> more) {
    Map<String, String> settings = broker.source(queue, broker.address());
    settings.put("name", "test");
    settings.put("kafka.topic", "t");
    settings.putAll(more);
    return ConfigErrors.of(new ArtemisSourceConnector(), settings).stream()
        .map(ConfigErrors::key)
        .toList();
  }
}
