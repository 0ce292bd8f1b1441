package com.babelqueue.connect.interop;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.allbrokers.BridgeCluster;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.TopicWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Other people's Kafka clients, each installed without optional codecs.
 *
 * <p>A client's program takes the client's name, Kafka's address, the {@link Isolation} and topics
 * of one partition. It prints a line for each record, with tabs between the topic, key, value and
 * each {@code name=value} of a header; bytes are in hexadecimal. A record with the key {@code end}
 * ends its topic.
 */
enum KafkaClient {
  KAFKAJS("kafkajs"),
  KAFKA_PYTHON("python-readers"),
  AIOKAFKA("python-readers"),
  LIBRDKAFKA("python-readers"),
  KAFKA_GO("go-readers"),
  SARAMA("go-readers"),
  FRANZ_GO("go-readers");

  /** Whether a client keeps its default, or gets its setting for committed records. */
  enum Isolation {
    DEFAULT,
    COMMITTED
  }

  /** A record as a client has read it; the headers are sorted, since KafkaJS groups them. */
  record Read(String topic, String key, String value, List<String> headers) {
    Read {
      headers = headers.stream().sorted().toList();
    }

    static Read of(ConsumerRecord<byte[], byte[]> record) {
      return new Read(
          record.topic(),
          hex(record.key()),
          hex(record.value()),
          Arrays.stream(record.headers().toArray())
              .map(header -> header.key() + "=" + hex(header.value()))
              .toList());
    }

    private static Read parse(String line) {
      List<String> fields = List.of(line.split("\t", -1));
      return new Read(
          fields.get(0), fields.get(1), fields.get(2), fields.subList(3, fields.size()));
    }

    private static String hex(byte[] bytes) {
      return bytes == null ? "" : HexFormat.of().formatHex(bytes);
    }
  }

  private final String installation;

  KafkaClient(String installation) {
    this.installation = installation;
  }

  /** Writes the record at which the clients stop reading a topic. */
  static void end(KafkaServer kafka, String topic) {
    try (TopicWriter writer = kafka.writer()) {
      writer.write(topic, "end".getBytes(UTF_8), new byte[0], List.of());
    }
  }

  /** Skips the test, with the reason, where this client is missing. */
  void require() {
    Installation.require(installation);
  }

  /**
   * Reads topics from their beginning to their {@link #end}.
   *
   * @throws AssertionError with the client's error, if it stops earlier
   */
  List<Read> read(KafkaServer kafka, Isolation isolation, List<String> topics) {
    require();
    List<String> command = new ArrayList<>(program());
    command.addAll(List.of(argument(this), kafka.bootstrapServers(), argument(isolation)));
    command.addAll(topics);
    return PeerProcess.run(command, Map.of(), "", BridgeCluster.LIMIT).stream()
        .map(Read::parse)
        .toList();
  }

  private List<String> program() {
    String folder = Installation.file("target/" + installation);
    return switch (this) {
      case KAFKAJS -> List.of("node", folder + "/read.js");
      case KAFKA_PYTHON, AIOKAFKA, LIBRDKAFKA ->
          List.of(folder + "/bin/python", "-B", Installation.file(installation + "/read.py"));
      case KAFKA_GO, SARAMA, FRANZ_GO -> List.of(folder + "/read");
    };
  }

  private static String argument(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
