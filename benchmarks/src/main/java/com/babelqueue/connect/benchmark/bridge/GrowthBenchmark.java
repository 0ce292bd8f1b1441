package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.bareloop.BareLoops;
import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.KafkaServer;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TestBroker;
import java.time.Duration;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/**
 * Starts Kafka, a worker and the broker on the class path, and measures the growth of the commands
 * or of that broker's connectors. A proxy delays the responses, since an extra round trip costs
 * nothing nearby. One thread.
 */
public final class GrowthBenchmark {
  /** The part that measures the commands. Every other part is named after its broker. */
  public static final String COMMANDS = "commands";

  /** Has a JVM use only its first compiler, so that its speed is steady within seconds. */
  public static final String FIRST_COMPILER = "-XX:TieredStopAtLevel=1";

  private static final Duration TO_KAFKA = Duration.ofMillis(20);

  private GrowthBenchmark() {}

  /**
   * Runs one part.
   *
   * @param args the part's name, then {@link BenchmarkOptions}
   */
  public static void main(String[] args) {
    BenchmarkProcess.run(args, GrowthBenchmark::measure);
  }

  private static void measure(String part, BenchmarkOptions options) throws Exception {
    int port = FreePorts.next();
    try (TestBroker broker =
            ServiceLoader.load(BareLoops.class).findFirst().orElseThrow().broker();
        Encryption tls = new Encryption(broker);
        TcpProxy far = TcpProxy.to("127.0.0.1", port);
        KafkaServer kafka =
            KafkaServer.startWithListeners(port, far.port(), tls.material(), tls.kafkaPort());
        BenchedTopics topics = new BenchedTopics(kafka);
        BenchedWorker worker =
            new BenchedWorker(
                BenchedWorker.settings(kafka, broker.name(), options.build()),
                options,
                Stream.concat(Stream.of(FIRST_COMPILER), options.workerOptions().stream())
                    .toList())) {
      if (part.equals(COMMANDS)) {
        far.delayAnswers(TO_KAFKA);
        new CommandGrowth(broker, topics, worker, "127.0.0.1:" + far.port(), options).run();
      } else {
        new RoutingGrowth(broker, topics, worker, options).run();
      }
    }
  }
}
