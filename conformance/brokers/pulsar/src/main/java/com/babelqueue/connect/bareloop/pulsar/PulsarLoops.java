package com.babelqueue.connect.bareloop.pulsar;

import com.babelqueue.connect.bareloop.BareLoops;
import com.babelqueue.connect.bareloop.BareRecords;
import com.babelqueue.connect.bareloop.BareTopic;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.pulsar.PulsarTestBroker;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Reader;
import org.apache.pulsar.client.api.SubscriptionType;

/** A shared subscription with 100 messages acknowledged by one call; batched asynchronous sends. */
public final class PulsarLoops implements BareLoops {
  private static final int ACK_EACH = 100;

  /** An acknowledgement is answered when all of its batch are acknowledged, so one must fit. */
  private static final int LARGEST_BATCH = 1_000;

  private static final long LIMIT_MINUTES = 20;
  private static final int RECEIVE_SECONDS = 10;

  private PulsarClient client;
  private Map<String, String> properties = Map.of();

  private int underWay;

  @Override
  public TestBroker broker() {
    // Pulsar's own default; the tests have less.
    System.setProperty(PulsarTestBroker.SETTING_PROPERTY, "maxMessageSize=5242880");
    return PulsarTestBroker.startWithBatches();
  }

  @Override
  public void connect(Map<String, String> connection, int underWay) throws PulsarClientException {
    this.underWay = underWay;
    client = PulsarClient.builder().serviceUrl(connection.get("pulsar.service.url")).build();
  }

  @Override
  public void learn(String queue) throws Exception {
    try (Reader<byte[]> reader =
        client.newReader().topic(queue).startMessageId(MessageId.earliest).create()) {
      properties = reader.readNext(RECEIVE_SECONDS, TimeUnit.SECONDS).getProperties();
    }
  }

  @Override
  public void source(String queue, int count, BareTopic topic) throws Exception {
    try (Consumer<byte[]> consumer =
        client
            .newConsumer()
            .topic(queue)
            .subscriptionName(PulsarTestBroker.SUBSCRIPTION)
            .subscriptionType(SubscriptionType.Shared)
            .receiverQueueSize(underWay)
            // The lists below are the groups; the client's own would hold the last one back.
            .acknowledgmentGroupTime(0, TimeUnit.MILLISECONDS)
            .isAckReceiptEnabled(true)
            .subscribe()) {
      int unsettled = underWay + LARGEST_BATCH;
      Acknowledgements acknowledgements = new Acknowledgements(consumer, count, unsettled);
      for (int i = 0; i < count; i++) {
        BareLoops.take(acknowledgements.room, 1);
        Message<byte[]> message = consumer.receive();
        topic.send(message.getData(), () -> acknowledgements.add(message.getMessageId()));
      }
      BareLoops.take(acknowledgements.room, unsettled);
    }
  }

  @Override
  public void sink(String queue, int count, BareRecords records) throws Exception {
    try (Producer<byte[]> producer =
        client
            .newProducer()
            .topic(queue)
            .maxPendingMessages(underWay)
            .blockIfQueueFull(true)
            .create()) {
      CountDownLatch confirmed = new CountDownLatch(count);
      int sent = 0;
      while (sent < count) {
        for (byte[] body : records.poll()) {
          report(
              producer.newMessage().value(body).properties(properties).sendAsync(),
              confirmed::countDown);
          sent++;
        }
        // Otherwise the client waits a millisecond for more.
        report(producer.flushAsync(), () -> {});
      }
      if (!confirmed.await(LIMIT_MINUTES, TimeUnit.MINUTES)) {
        throw new IOException("not everything was confirmed in topic " + queue);
      }
    }
  }

  private static void report(CompletableFuture<?> answer, Runnable done) {
    var _ =
        answer.whenComplete((result, failure) -> {
          if (failure != null) {
            BareLoops.fail(failure);
          }
          done.run();
        });
  }

  @Override
  public void close() throws IOException {
    client.close();
  }

  /** Gathers what Kafka has acknowledged, on the producer's thread. */
  private static final class Acknowledgements {
    private final Consumer<byte[]> consumer;
    private final Semaphore room;
    private List<MessageId> gathered = new ArrayList<>();
    private int left;

    Acknowledgements(Consumer<byte[]> consumer, int count, int underWay) {
      this.consumer = consumer;
      this.room = new Semaphore(underWay);
      this.left = count;
    }

    void add(MessageId id) {
      gathered.add(id);
      left--;
      if (gathered.size() == ACK_EACH || left == 0) {
        int messages = gathered.size();
        report(consumer.acknowledgeAsync(gathered), () -> room.release(messages));
        gathered = new ArrayList<>();
      }
    }
  }
}
