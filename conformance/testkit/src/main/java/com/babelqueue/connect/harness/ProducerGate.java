package com.babelqueue.connect.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/**
 * Holds up a source's producer for as long as a file exists, so that a test can kill a worker that
 * has a message which Kafka has not. It writes the record's topic into the file. Made by the
 * worker; called by the task's thread.
 */
public final class ProducerGate implements ProducerInterceptor<byte[], byte[]> {
  private static final String FILE = "gate.file";
  private static final Duration LIMIT = Duration.ofMinutes(10);

  private Path file;

  /** The settings that give a connector's producer this gate. */
  public static Map<String, String> settings(Path file) {
    return Map.of(
        "producer.override.interceptor.classes",
        ProducerGate.class.getName(),
        "producer.override." + FILE,
        file.toString());
  }

  /** The file that holds up the producer in one worker's process only. */
  public static Path of(Path file, long pid) {
    return file.resolveSibling(file.getFileName() + "." + pid);
  }

  @Override
  public void configure(Map<String, ?> settings) {
    file = Path.of(settings.get(FILE).toString());
  }

  @Override
  public ProducerRecord<byte[], byte[]> onSend(ProducerRecord<byte[], byte[]> record) {
    pass(file, record);
    pass(of(file, ProcessHandle.current().pid()), record);
    return record;
  }

  private static void pass(Path file, ProducerRecord<byte[], byte[]> record) {
    if (Files.exists(file)) {
      try {
        Files.writeString(file, record.topic());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      Await.until("the gate opens", LIMIT, () -> !Files.exists(file));
    }
  }

  @Override
  public void onAcknowledgement(RecordMetadata metadata, Exception exception) {}

  @Override
  public void close() {}
}
