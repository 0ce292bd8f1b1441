package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.TcpProxy;
import java.time.Duration;
import java.util.Map;

/**
 * Kafka with a second listener behind a proxy, which it advertises, so that clients stay behind it.
 *
 * @param far the proxy
 */
record DistantKafka(KafkaServer server, TcpProxy far) implements AutoCloseable {
  static final int MILLIS = 20;

  static DistantKafka start(Encryption encryption) {
    int port = FreePorts.next();
    TcpProxy far = TcpProxy.to("127.0.0.1", port);

    return new DistantKafka(
        KafkaServer.startWithListeners(
            port, far.port(), encryption.material(), encryption.kafkaPort()),
        far);
  }

  /** Runs a side that has the {@link #overrides} with this round trip to Kafka. */
  Side at(int millis, Side side) {
    return (run, messages) -> {
      far.delayAnswers(Duration.ofMillis(millis));
      return side.move(run, messages);
    };
  }

  /** What puts a connector's producer and consumer behind the proxy. */
  Map<String, String> overrides() {
    String address = "127.0.0.1:" + far.port();
    return Map.of(
        "producer.override.bootstrap.servers",
        address,
        "consumer.override.bootstrap.servers",
        address);
  }

  @Override
  public void close() {
    far.close();
    server.close();
  }
}
