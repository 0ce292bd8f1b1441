package com.babelqueue.connect.benchmark.bridge;

import com.babelqueue.connect.harness.FreePorts;
import com.babelqueue.connect.harness.TcpProxy;
import com.babelqueue.connect.harness.TempDirectory;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.harness.TlsListener;
import com.babelqueue.connect.harness.TlsMaterial;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** A TLS proxy in front of the broker, and the port of Kafka's TLS listener. One thread. */
@NullMarked
final class Encryption implements AutoCloseable {

  private final TempDirectory directory = TempDirectory.create("tls");
  private final TlsMaterial material = TlsMaterial.create(directory, TlsListener.FOR_ALL);
  private final int kafkaPort = FreePorts.next();
  private final TestBroker broker;
  private final TcpProxy proxy;

  Encryption(TestBroker broker) {
    this.broker = broker;
    this.proxy = TcpProxy.withTls(broker.address(), material);
  }

  /** Pulsar redirects clients past a proxy. */
  static boolean reaches(String broker) {
    return !broker.equals("pulsar");
  }

  TlsMaterial material() {
    return material;
  }

  int kafkaPort() {
    return kafkaPort;
  }

  /** Has every client in a JVM trust the certificate. */
  List<String> jvmOptions() {
    return List.of(
        "-Djavax.net.ssl.trustStore=" + material.trustStore(),
        "-Djavax.net.ssl.trustStorePassword=" + material.password());
  }

  /** What makes a connector use TLS to its broker. */
  Map<String, String> toBroker() {
    Map<String, String> settings = new HashMap<>(broker.connection(proxy.address()));
    if (broker.name().equals("sqs")) {
      settings.replaceAll((key, value) -> value.replace("http://", "https://"));
    } else if (broker.name().equals("servicebus")) {
      settings.replaceAll((key, value) -> value.replace("UseDevelopmentEmulator=true;", ""));
    } else {
      settings.put(broker.name() + ".ssl.enabled", "true");
    }
    return settings;
  }

  /** What makes a connector use TLS on both sides. */
  Map<String, String> settings() {
    Map<String, String> settings = toBroker();
    for (String client : List.of("producer", "consumer")) {
      settings.put(client + ".override.bootstrap.servers", "127.0.0.1:" + kafkaPort);
      settings.put(client + ".override.security.protocol", "SSL");
    }
    return settings;
  }

  @Override
  public void close() {
    proxy.close();
    directory.close();
  }
}
