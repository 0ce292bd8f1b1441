package com.babelqueue.connect.manual;

import static com.babelqueue.connect.contract.Stage.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TopicWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Starts the producers and workers of one team, on both sides. For the thread of one move. */
final class TeamApplications {
  private static final Duration POLL = Duration.ofMillis(200);

  /** The jobs that a broker or Kafka has confirmed. */
  final List<String> sent = new CopyOnWriteArrayList<>();

  private final KafkaServer kafka;
  private final TestBroker broker;
  private final AtomicInteger numbers = new AtomicInteger(1041);
  private final List<Activity> started = new ArrayList<>();

  TeamApplications(KafkaServer kafka, TestBroker broker) {
    this.kafka = kafka;
    this.broker = broker;
  }

  /** Sends each job to all these queues, as an exchange or a broker's topic would. */
  Activity queueProducer(List<String> queues) throws IOException {
    List<QueueClient> clients = new ArrayList<>();
    for (String queue : queues) {
      clients.add(QueueClient.of(broker, queue));
    }
    return start(
        () -> {
          for (QueueClient client : clients) {
            client.close();
          }
        },
        () -> {
          String job = nextJob("queue");
          for (QueueClient client : clients) {
            client.send(job);
          }
          sent.add(job);
        });
  }

  Activity topicProducer(String topic) {
    TopicWriter writer = kafka.writer();
    return start(
        writer,
        () -> {
          String job = nextJob("topic");
          writer.write(topic, job.getBytes(UTF_8), job.getBytes(UTF_8), List.of());
          sent.add(job);
        });
  }

  private String nextJob(String side) {
    return "ORD-" + numbers.incrementAndGet() + " to the " + side;
  }

  Activity queueWorker(String queue, Collection<String> done) throws IOException {
    QueueClient client = QueueClient.of(broker, queue);
    return start(client, () -> done.addAll(client.take()));
  }

  Activity consumer(String topic, String group, Properties settings, Collection<String> done) {
    Properties all = member(group);
    all.putAll(settings);
    var consumer = new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(topic));
    return start(
        consumer,
        () -> {
          if (work(consumer.poll(POLL), done)) {
            consumer.commitSync(LIMIT);
          }
        });
  }

  Activity shareConsumer(String topic, String group, Collection<String> done) {
    var consumer =
        new KafkaShareConsumer<>(member(group), new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(topic));
    return start(
        consumer,
        () -> {
          if (work(consumer.poll(POLL), done)) {
            assertThat(consumer.commitSync(LIMIT).values()).allMatch(Optional::isEmpty);
          }
        });
  }

  private static boolean work(ConsumerRecords<String, String> jobs, Collection<String> done) {
    jobs.forEach(job -> done.add(job.value()));
    return !jobs.isEmpty();
  }

  private Properties member(String group) {
    Properties settings = new Properties();
    settings.put("bootstrap.servers", kafka.bootstrapServers());
    settings.put("group.id", group);
    return settings;
  }

  private Activity start(AutoCloseable client, Activity.Step step) {
    Activity activity = new Activity(client, step);
    started.add(activity);
    return activity;
  }

  /** Stops all applications, and throws the first failure of any. */
  void stop() throws Exception {
    for (Activity activity : started) {
      activity.stop();
    }
  }
}
