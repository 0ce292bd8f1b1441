package com.babelqueue.connect.quickstart;

import com.babelqueue.connect.harness.ConnectWorkerProcess;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.TopicReader;
import com.babelqueue.connect.harness.WorkerSettings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * The scenario of a worker that is killed while messages cross: with {@code
 * exactly.once.support=required} a reader of committed records finds each of them once. One thread.
 */
final class CrashCount {
  private static final int MESSAGES = 10_000;
  private static final String TOPIC = "orders";
  private static final String CONNECT = "connect";
  private static final Duration LIMIT = Duration.ofMinutes(5);
  private static final Pattern ORDER = Pattern.compile("\"order_id\":(\\d+)");

  private final KafkaServer kafka;
  private final List<Path> plugins;
  private final Screen screen;

  /**
   * @param plugins the jars that the worker gets
   */
  CrashCount(KafkaServer kafka, List<Path> plugins, Screen screen) {
    this.kafka = kafka;
    this.plugins = plugins;
    this.screen = screen;
  }

  /**
   * Plays it on a broker that runs.
   *
   * @return whether each message is there once
   */
  boolean play(Act act) {
    act.awaitBroker(screen);
    act.pour(MESSAGES);
    screen.step(act.broker(), text("%,d orders wait in the queue", MESSAGES));
    kafka.createTopic(TOPIC, 1, Map.of());
    WorkerSettings settings =
        WorkerSettings.of(kafka).withPlugin(plugins.toArray(Path[]::new)).withExactlyOnce();
    try (ConnectWorkerProcess worker = ConnectWorkerProcess.start(settings, "512m");
        TopicReader reader = kafka.committedReader(TOPIC)) {
      Connectors connectors = new Connectors(worker.rest());
      ConnectorFile source =
          act.source(TOPIC)
              .with("exactly.once.support", "required")
              .with("transaction.boundary", "connector")
              // Every envelope has an id of its own.
              .with("identical.messages", "may-lose")
              // What a killed worker left open holds up the readers for so long at the most.
              .with("producer.override.transaction.timeout.ms", "15000");
      connectors.post(source);
      screen.step(
          CONNECT, "posts " + source.file() + " with exactly.once.support=required, and counts");
      int before = reader.read(MESSAGES / 3, LIMIT).size();
      worker.kill();
      screen.step(CONNECT, text("the worker is killed (SIGKILL) with %,d records there", before));
      worker.restart();
      screen.step(CONNECT, "a new worker goes on");
      reader.read(MESSAGES, LIMIT);
      connectors.awaitRunning(source);
      return summarize(reader.readToEnd(LIMIT));
    }
  }

  private boolean summarize(List<ConsumerRecord<byte[], byte[]>> records) {
    long different = records.stream().map(CrashCount::order).distinct().count();
    boolean good = different == MESSAGES && records.size() == MESSAGES;
    screen.title("Summary");
    screen.step(
        "kafka",
        text(
            "%,d of %,d messages arrived, %,d of them twice",
            different, MESSAGES, records.size() - different));
    return good;
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
  private static String text(String form, Object... values) {
    return String.format(Locale.ROOT, form, values);
  }

  private static String order(ConsumerRecord<byte[], byte[]> record) {
    Matcher order = ORDER.matcher(new String(record.value(), StandardCharsets.UTF_8));
    return order.find() ? order.group(1) : "none";
  }
}
