package com.babelqueue.connect.bareloop.rabbitmq;

import com.babelqueue.connect.bareloop.BareLoops;
import com.babelqueue.connect.bareloop.BareRecords;
import com.babelqueue.connect.bareloop.BareTopic;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.Envelope;
import com.rabbitmq.client.MessageProperties;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Pushed deliveries and one multiple ack for a tenth of what may be under way; confirms that are
 * waited for in windows.
 */
public final class RabbitMqLoops implements BareLoops {
  /** So many acknowledgements for each window, that it never runs dry. */
  private static final int ACKS = 10;

  private static final long LIMIT_MINUTES = 20;

  private Connection connection;
  private BasicProperties properties = MessageProperties.MINIMAL_PERSISTENT_BASIC;

  private int underWay;

  @Override
  public TestBroker broker() {
    return RabbitMqTestBroker.start();
  }

  @Override
  public void connect(Map<String, String> connection, int underWay) throws Exception {
    this.underWay = underWay;
    ConnectionFactory factory = new ConnectionFactory();
    factory.setUri(connection.get("rabbitmq.uri"));
    this.connection = factory.newConnection();
  }

  @Override
  public void learn(String queue) throws Exception {
    try (Channel channel = connection.createChannel()) {
      properties = channel.basicGet(queue, true).getProps();
    }
  }

  @Override
  public void source(String queue, int count, BareTopic topic) throws Exception {
    CountDownLatch settled = new CountDownLatch(1);
    Channel channel = connection.createChannel();
    channel.basicQos(underWay);
    channel.basicConsume(
        queue,
        false,
        new DefaultConsumer(channel) {
          @Override
          public void handleDelivery(
              String consumer, Envelope delivery, BasicProperties properties, byte[] body) {
            long tag = delivery.getDeliveryTag();
            topic.send(body, () -> acknowledged(channel, tag, count, settled));
          }
        });
    if (!settled.await(LIMIT_MINUTES, TimeUnit.MINUTES)) {
      throw new IOException("queue " + queue + " is not empty after " + LIMIT_MINUTES + " minutes");
    }
    channel.close();
  }

  /** Kafka acknowledges in order, so a tag stands for all before it. */
  private void acknowledged(Channel channel, long tag, int count, CountDownLatch settled) {
    if (tag % Math.max(1, underWay / ACKS) == 0 || tag == count) {
      ack(channel, tag);
    }
    if (tag == count) {
      settled.countDown();
    }
  }

  private static void ack(Channel channel, long tag) {
    try {
      channel.basicAck(tag, true);
    } catch (IOException e) {
      BareLoops.fail(e);
    }
  }

  @Override
  public void sink(String queue, int count, BareRecords records) throws Exception {
    Channel channel = connection.createChannel();
    channel.confirmSelect();
    Semaphore room = new Semaphore(underWay);
    Confirms confirms = new Confirms(room);
    channel.addConfirmListener(
        confirms::confirmed,
        (tag, multiple) -> BareLoops.fail(new IOException("a message was refused")));
    int sent = 0;
    while (sent < count) {
      for (byte[] body : records.poll()) {
        BareLoops.take(room, 1);
        channel.basicPublish("", queue, true, properties, body);
        sent++;
      }
    }
    BareLoops.take(room, underWay);
    channel.close();
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }

  /** Gives room back; confirms of one channel come in order. Owned by the client's thread. */
  private static final class Confirms {
    private final Semaphore room;
    private long last;

    Confirms(Semaphore room) {
      this.room = room;
    }

    void confirmed(long tag, boolean multiple) {
      if (multiple) {
        room.release((int) (tag - last));
        last = tag;
      } else {
        room.release();
        last = Math.max(last, tag);
      }
    }
  }
}
