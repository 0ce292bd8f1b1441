package com.babelqueue.connect.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.PluginJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The launcher and the jar in a folder, as in a release, pointed at a test's servers. */
final class Installation {
  /** Far more than anything takes, since builds share their machine. */
  static final Duration LIMIT = Duration.ofMinutes(3);

  private final Path folder;
  private final Map<String, String> environment;

  Installation(Path folder, Map<String, String> environment) throws IOException {
    this.folder = folder;
    this.environment = environment;
    Path launcher = Path.of(System.getProperty("babelqueue.root"), "cli", "babelqueue-connect");
    Files.copy(launcher, folder.resolve("babelqueue-connect"), StandardCopyOption.COPY_ATTRIBUTES);
    Files.copy(PluginJar.underTest(), folder.resolve("babelqueue-connect.jar"));
  }

  Path launcher() {
    return folder.resolve("babelqueue-connect");
  }

  /** Takes the arguments separated by spaces. */
  Process start(String arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(launcher().toString()));
    command.addAll(List.of(arguments.split(" ", -1)));
    if (!arguments.startsWith("init") && !arguments.contains("--timeout")) {
      command.add("--timeout=2m");
    }
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectOutput(folder.resolve("out").toFile())
            .redirectError(folder.resolve("err").toFile());
    builder.environment().remove("CLASSPATH");
    builder.environment().putAll(environment);
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    // Java announces these on standard error.
    builder
        .environment()
        .keySet()
        .removeAll(Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
    return builder.start();
  }

  Run run(String arguments) throws IOException, InterruptedException {
    Process process = start(arguments);
    try {
      assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS))
          .as("%s ends", arguments)
          .isTrue();
    } finally {
      process.destroyForcibly();
    }
    return new Run(
        process.exitValue(),
        Files.readAllBytes(folder.resolve("out")),
        Files.readString(folder.resolve("err")));
  }

  /** Takes the arguments one by one; none may hold a space. */
  Run runWith(Object... arguments) throws IOException, InterruptedException {
    return run(String.join(" ", Stream.of(arguments).map(String::valueOf).toList()));
  }

  static KafkaProducer<byte[], byte[]> producer(KafkaServer kafka, String compression) {
    return new KafkaProducer<>(
        Map.of(
            "bootstrap.servers",
            kafka.bootstrapServers(),
            "compression.type",
            compression,
            "batch.size",
            131_072,
            "max.in.flight.requests.per.connection",
            1),
        new ByteArraySerializer(),
        new ByteArraySerializer());
  }

  /** A record with headers written as {@code name=value}. */
  static ProducerRecord<byte[], byte[]> record(String topic, byte[] body, String... headers) {
    ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(topic, body);
    for (String header : headers) {
      String[] pair = header.split("=", 2);
      record.headers().add(pair[0], pair[1].getBytes(UTF_8));
    }
    return record;
  }
}
