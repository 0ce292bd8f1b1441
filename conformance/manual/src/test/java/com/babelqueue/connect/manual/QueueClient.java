package com.babelqueue.connect.manual;

import static com.babelqueue.connect.contract.Stage.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.azure.messaging.servicebus.ServiceBusClientBuilder;
import com.azure.messaging.servicebus.ServiceBusMessage;
import com.azure.messaging.servicebus.ServiceBusReceivedMessage;
import com.azure.messaging.servicebus.ServiceBusReceiverClient;
import com.azure.messaging.servicebus.ServiceBusSenderClient;
import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * An application's own client of one queue. Unlike a {@link TestBroker}, several can run in
 * parallel, and compete with a source. One thread for each client.
 */
interface QueueClient extends AutoCloseable {
  int BATCH = 10;
  Duration POLL = Duration.ofMillis(200);

  void send(String job) throws Exception;

  /** Receives and settles some of the jobs that wait. */
  List<String> take() throws Exception;

  @Override
  void close() throws IOException;

  static QueueClient of(TestBroker broker, String queue) throws IOException {
    synchronized (broker) {
      return switch (broker) {
        case RabbitMqTestBroker rabbit -> {
          Channel channel = rabbit.channel().getConnection().createChannel();
          channel.confirmSelect();
          yield new RabbitMq(channel, queue);
        }
        case SqsTestBroker sqs -> new Sqs(sqs, queue);
        case ServiceBusTestBroker bus ->
            new ServiceBus(
                new ServiceBusClientBuilder()
                    .connectionString(
                        bus.connection(bus.address()).get(ServiceBusTestBroker.CONNECTION_STRING))
                    .sender()
                    .queueName(queue)
                    .buildClient(),
                bus.receiver(queue));
        default -> throw new IllegalArgumentException(broker.name());
      };
    }
  }

  record RabbitMq(Channel channel, String queue) implements QueueClient {
    @Override
    public void send(String job) throws Exception {
      channel.basicPublish(
          "", queue, MessageProperties.MINIMAL_PERSISTENT_BASIC, job.getBytes(UTF_8));
      channel.waitForConfirmsOrDie(LIMIT.toMillis());
    }

    @Override
    public List<String> take() throws IOException {
      List<String> jobs = new ArrayList<>();
      while (jobs.size() < BATCH) {
        GetResponse next = channel.basicGet(queue, true);
        if (next == null) {
          break;
        }
        jobs.add(new String(next.getBody(), UTF_8));
      }
      return jobs;
    }

    @Override
    public void close() throws IOException {
      channel.abort();
    }
  }

  /** These two calls of the test broker use only the SDK's client, which is thread-safe. */
  record Sqs(SqsTestBroker broker, String queue) implements QueueClient {
    @Override
    public void send(String job) {
      broker.send(queue, List.of(job));
    }

    @Override
    public List<String> take() {
      return broker.take(queue, BATCH, POLL).stream().map(NativeMessage::text).toList();
    }

    @Override
    public void close() {}
  }

  record ServiceBus(ServiceBusSenderClient sender, ServiceBusReceiverClient receiver)
      implements QueueClient {
    @Override
    public void send(String job) {
      sender.sendMessage(new ServiceBusMessage(job));
    }

    @Override
    public List<String> take() {
      List<String> jobs = new ArrayList<>();
      for (ServiceBusReceivedMessage message : receiver.receiveMessages(BATCH, POLL)) {
        receiver.complete(message);
        jobs.add(message.getBody().toString());
      }
      return jobs;
    }

    @Override
    public void close() {
      sender.close();
      receiver.close();
    }
  }
}
