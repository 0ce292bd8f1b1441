package com.babelqueue.connect.quickstart.sqs;

import com.babelqueue.connect.quickstart.scene.OrderStory;
import com.babelqueue.connect.quickstart.scene.PlainEnvelope;
import com.babelqueue.connect.quickstart.scene.SeenMessage;
import com.babelqueue.connect.quickstart.scene.SentMessage;
import com.babelqueue.connect.quickstart.scene.TestBrokerStage;
import com.babelqueue.connect.testbroker.sqs.MessageAttributes;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import software.amazon.awssdk.core.util.VersionInfo;
import software.amazon.awssdk.services.sqs.model.Message;

/** Sends to a queue with the AWS SDK, projecting envelopes as PRJ-5 says. */
final class SqsStage extends TestBrokerStage<SqsTestBroker> {
  SqsStage(SqsTestBroker broker, String queue) {
    super(broker, queue);
    // One that is there keeps its messages.
    broker.client().createQueue(request -> request.queueName(queue));
  }

  @Override
  public String client() {
    return "AWS SDK " + VersionInfo.SDK_VERSION;
  }

  @Override
  protected Map<String, Object> projection(PlainEnvelope envelope) {
    return MessageAttributes.projection(
        Map.of(
            "bq-job", MessageAttributes.typed("String", envelope.urn()),
            "bq-trace-id", MessageAttributes.typed("String", envelope.traceId()),
            "bq-message-id", MessageAttributes.typed("String", envelope.id()),
            "bq-schema-version", number(PlainEnvelope.SCHEMA_VERSION),
            "bq-source-lang", MessageAttributes.typed("String", envelope.lang()),
            "bq-created-at", number(envelope.createdAt())));
  }

  private static Map<String, String> number(long value) {
    return MessageAttributes.typed("Number", Long.toString(value));
  }

  @Override
  public void send(Consumer<SentMessage> sent) {
    OrderStory story = new OrderStory("sqs", queue());
    story.sendDeliveredInVain(
        this, this::deliverInVain, "received once by the SDK and given back", sent);
    story.sendRest(this, "an attribute beside the envelope", sent);
  }

  @Override
  protected List<SeenMessage> browse() {
    return testBroker().consumer(queue()).browse().stream().map(SqsStage::seen).toList();
  }

  private static SeenMessage seen(Message message) {
    Map<String, String> attributes = new TreeMap<>();
    message
        .messageAttributes()
        .forEach((name, value) ->
            attributes.put(name, value.stringValue() + " (" + value.dataType() + ")"));
    return new SeenMessage(message.body(), attributes);
  }

  @Override
  public boolean countsLooks() {
    return true;
  }
}
