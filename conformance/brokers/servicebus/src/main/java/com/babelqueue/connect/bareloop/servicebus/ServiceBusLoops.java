package com.babelqueue.connect.bareloop.servicebus;

import com.azure.messaging.servicebus.ServiceBusClientBuilder;
import com.azure.messaging.servicebus.ServiceBusMessage;
import com.azure.messaging.servicebus.ServiceBusMessageBatch;
import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import com.azure.messaging.servicebus.ServiceBusReceiverAsyncClient;
import com.azure.messaging.servicebus.ServiceBusSenderAsyncClient;
import com.babelqueue.connect.bareloop.BareLoops;
import com.babelqueue.connect.bareloop.BareRecords;
import com.babelqueue.connect.bareloop.BareTopic;
import com.babelqueue.connect.emulator.servicebus.ServiceBusEmulator;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;

/**
 * Pushed messages that are completed one by one without waiting; one batch in flight, which keeps
 * the order, as large as it may be.
 */
public final class ServiceBusLoops implements BareLoops {
  /** The client buffers so many that it was asked for, and closes its link over one more. */
  private static final int ASKED = 250;

  private static final Duration CALL_LIMIT = Duration.ofMinutes(1);
  private static final long LIMIT_MINUTES = 20;

  private ServiceBusClientBuilder clients;

  /** A message that the connector wrote; null until one was seen. */
  private ServiceBusReceivedMessage learned;

  /** Never used; the connection is closed with the last client of it. */
  private ServiceBusSenderAsyncClient anchor;

  private int underWay;

  /** The emulator of this repository: Service Bus runs nowhere but in Azure. */
  @Override
  public TestBroker broker() {
    return ServiceBusTestBroker.on(ServiceBusEmulator.start());
  }

  @Override
  public void connect(Map<String, String> connection, int underWay) {
    this.underWay = underWay;
    clients =
        new ServiceBusClientBuilder()
            .connectionString(connection.get(ServiceBusTestBroker.CONNECTION_STRING));
    anchor = clients.sender().queueName("anchor").buildAsyncClient();
  }

  @Override
  public void learn(String queue) {
    try (ServiceBusReceiverAsyncClient client =
        clients.receiver().queueName(queue).buildAsyncClient()) {
      learned = client.peekMessage().block(CALL_LIMIT);
    }
  }

  private ServiceBusMessage message(byte[] body) {
    ServiceBusMessage message = new ServiceBusMessage(body);
    if (learned != null) {
      message
          .setMessageId(learned.getMessageId())
          .setCorrelationId(learned.getCorrelationId())
          .setSubject(learned.getSubject())
          .setContentType(learned.getContentType())
          .getApplicationProperties()
          .putAll(learned.getApplicationProperties());
    }
    return message;
  }

  @Override
  public void source(String queue, int count, BareTopic topic) throws Exception {
    try (ServiceBusReceiverAsyncClient client =
        clients
            .receiver()
            .queueName(queue)
            .disableAutoComplete()
            .maxAutoLockRenewDuration(Duration.ZERO)
            .buildAsyncClient()) {
      Arrivals arrivals = new Arrivals(client, topic, count, underWay);
      client.receiveMessages().subscribe(arrivals);
      boolean settled = arrivals.settled.await(LIMIT_MINUTES, TimeUnit.MINUTES);
      // A client that is closed before would try to get its link back.
      arrivals.cancel();
      if (!settled) {
        throw new IOException(
            "queue " + queue + " is not empty after " + LIMIT_MINUTES + " minutes");
      }
    }
  }

  @Override
  public void sink(String queue, int count, BareRecords records) throws Exception {
    try (ServiceBusSenderAsyncClient sender =
        clients.sender().queueName(queue).buildAsyncClient()) {
      Semaphore idle = new Semaphore(1);
      ServiceBusMessageBatch batch = sender.createMessageBatch().block(CALL_LIMIT);
      int polled = 0;
      while (polled < count) {
        List<byte[]> bodies = records.poll();
        for (byte[] body : bodies) {
          ServiceBusMessage message = message(body);
          if (batch.getCount() == underWay || !batch.tryAddMessage(message)) {
            batch = send(sender, batch, idle);
            batch.tryAddMessage(message);
          }
        }
        polled += bodies.size();
        boolean fillsFurther =
            bodies.size() == BareRecords.FULL_POLL
                && polled < count
                && idle.availablePermits() == 0;
        if (batch.getCount() > 0 && !fillsFurther) {
          batch = send(sender, batch, idle);
        }
      }
      BareLoops.take(idle, 1);
    }
  }

  /** Sends a batch once the one before is confirmed, and returns an empty one. */
  private static ServiceBusMessageBatch send(
      ServiceBusSenderAsyncClient sender, ServiceBusMessageBatch batch, Semaphore idle)
      throws InterruptedException {
    BareLoops.take(idle, 1);
    sender.sendMessages(batch).subscribe(nothing -> {}, BareLoops::fail, idle::release);
    return sender.createMessageBatch().block(CALL_LIMIT);
  }

  @Override
  public void close() {
    anchor.close();
  }

  /** Completes what Kafka has acknowledged, and asks for more on arrival while there is room. */
  private static final class Arrivals extends BaseSubscriber<ServiceBusReceivedMessage> {
    private final ServiceBusReceiverAsyncClient client;
    private final BareTopic topic;
    private final CountDownLatch settled;

    /**
     * How many more may be asked for on arrival; below zero, how many are to be asked for when one
     * is completed.
     */
    private final AtomicInteger room;

    private final int askedFirst;

    Arrivals(ServiceBusReceiverAsyncClient client, BareTopic topic, int count, int underWay) {
      this.client = client;
      this.topic = topic;
      this.settled = new CountDownLatch(count);
      this.askedFirst = Math.min(ASKED, underWay);
      this.room = new AtomicInteger(underWay - askedFirst);
    }

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
      request(askedFirst);
    }

    @Override
    protected void hookOnNext(ServiceBusReceivedMessage message) {
      topic.send(message.getBody().toBytes(), () -> complete(message));
      if (room.getAndDecrement() > 0) {
        request(1);
      }
    }

    @Override
    protected void hookOnError(Throwable failure) {
      BareLoops.fail(failure);
    }

    private void complete(ServiceBusReceivedMessage message) {
      client.complete(message).subscribe(nothing -> {}, BareLoops::fail, this::completed);
    }

    private void completed() {
      settled.countDown();
      if (room.getAndIncrement() < 0) {
        request(1);
      }
    }
  }
}
