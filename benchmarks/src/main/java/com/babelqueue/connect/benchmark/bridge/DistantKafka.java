package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.KafkaServer;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Kafka with a listener for each distance, which advertises its long link, so that clients stay on
 * it. One thread.
 */
@NullMarked
final class DistantKafka implements AutoCloseable {
  /** Stands for the socket buffers that brokers have unless they are configured. */
  static final String DEFAULT_BUFFERS = "default";

  private static final String DEFAULT_BYTES = "102400";

  private final Map<Integer, InetSocketAddress> listeners = new HashMap<>();
  private final KafkaServer server;
  private String buffers = DEFAULT_BUFFERS;

  /** Starts it. */
  DistantKafka(Encryption encryption, List<Integer> distances) {
    distances.forEach(
        millis -> listeners.put(millis, PacketDelay.address(FreePorts.next(), millis)));
    server =
        KafkaServer.startAdvertising(
            List.copyOf(listeners.values()), encryption.material(), encryption.kafkaPort());
  }

  KafkaServer server() {
    return server;
  }

  /** Restarts the broker so that it frees what is deleted within a second, and not in minutes. */
  void deleteSoon() {
    server.restartWith(
        Map.of(
            "log.retention.check.interval.ms", "1000",
            "log.initial.task.delay.ms", "0",
            "log.segment.delete.delay.ms", "1000"));
  }

  /** Restarts the broker if its socket buffers have another size. */
  void useBuffers(String size) {
    if (!size.equals(buffers)) {
      buffers = size;
      String bytes = size.equals(DEFAULT_BUFFERS) ? DEFAULT_BYTES : size;
      server.restartWith(
          Map.of("socket.send.buffer.bytes", bytes, "socket.receive.buffer.bytes", bytes));
    }
  }

  /** What gives a connector's producer and consumer this round trip to Kafka. */
  Map<String, String> overrides(int millis) {
    InetSocketAddress far = listeners.get(millis);
    String address =
        far == null ? server.bootstrapServers() : far.getHostString() + ":" + far.getPort();
    return Map.of(
        "producer.override.bootstrap.servers",
        address,
        "consumer.override.bootstrap.servers",
        address);
  }

  @Override
  public void close() {
    server.close();
  }
}
