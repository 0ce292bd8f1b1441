package com.babelqueue.connect.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
  private static final String HOLDS = "gate.holds";
  private static final Duration LIMIT = Duration.ofMinutes(10);

  private Path file;

  private String holds;

  /** The topics and values so far. */
  private final Set<List<Object>> sent = new HashSet<>();

  /** By topic. */
  private final Map<String, byte[]> lastValues = new HashMap<>();

  /** The settings that give a connector's producer this gate. */
  public static Map<String, String> settings(Path file) {
    return holding("all", file);
  }

  /** The same for a gate that holds up only a value which its topic has had before. */
  public static Map<String, String> settingsForRepeats(Path file) {
    return holding("repeats", file);
  }

  /**
   * The same for a gate that lets pass the record with which a task corrects its offset: an empty
   * one, or a copy of the last.
   */
  public static Map<String, String> settingsForNewValues(Path file) {
    return holding("new", file);
  }

  private static Map<String, String> holding(String records, Path file) {
    return Map.of(
        "producer.override.interceptor.classes",
        ProducerGate.class.getName(),
        "producer.override." + FILE,
        file.toString(),
        "producer.override." + HOLDS,
        records);
  }

  /** The file that holds up the producer in one worker's process only. */
  public static Path of(Path file, long pid) {
    return file.resolveSibling(file.getFileName() + "." + pid);
  }

  @Override
  public void configure(Map<String, ?> settings) {
    file = Path.of(settings.get(FILE).toString());
    holds = String.valueOf(settings.get(HOLDS));
  }

  @Override
  public ProducerRecord<byte[], byte[]> onSend(ProducerRecord<byte[], byte[]> record) {
    if (!holds(record.topic(), record.value())) {
      return record;
    }
    pass(file, record);
    pass(of(file, ProcessHandle.current().pid()), record);
    return record;
  }

  private boolean holds(String topic, byte[] value) {
    return switch (holds) {
      case "repeats" -> !sent.add(List.of(topic, Arrays.toString(value)));
      case "new" ->
          value != null && value.length > 0 && !Arrays.equals(lastValues.put(topic, value), value);
      default -> true;
    };
  }

  private static void pass(Path file, ProducerRecord<byte[], byte[]> record) {
    if (Files.exists(file)) {
      try {
        Files.writeString(file, record.topic(), StandardOpenOption.TRUNCATE_EXISTING);
      } catch (NoSuchFileException e) {
        // The test has just opened the gate.
        return;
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
