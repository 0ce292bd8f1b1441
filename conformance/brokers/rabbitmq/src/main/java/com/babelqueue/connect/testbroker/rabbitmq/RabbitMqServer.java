package com.babelqueue.connect.testbroker.rabbitmq;

import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.BrokerChoice;
import com.babelqueue.connect.harness.BrokerChoice.Kind;
import com.babelqueue.connect.harness.BrokerContainer;
import com.babelqueue.connect.harness.HarnessException;
import com.babelqueue.connect.harness.TlsEndpoint;
import com.babelqueue.connect.harness.TlsListener;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A broker that runs and speaks AMQP 0-9-1, and the ways to come by one.
 *
 * @param uri its plain listener, with a user who may do everything in the virtual host
 * @param description product, version and how it was come by
 * @param tls the TLS listener, where there is one
 * @param shell evaluates an Erlang expression in the server; empty where nobody here administers it
 * @param process null where it is none of this JVM's
 * @param stop stops it, or leaves it alone where somebody else runs it
 */
record RabbitMqServer(
    URI uri,
    String description,
    Optional<TlsEndpoint> tls,
    Optional<UnaryOperator<String>> shell,
    RabbitMqProcess process,
    Runnable stop) {
  private static final String IMAGE = "rabbitmq:4.2.5";
  private static final int IMAGE_PORT = 5672;

  /** A server takes a few seconds to start, and far longer on a machine that does much else. */
  private static final Duration ANSWER_LIMIT = Duration.ofMinutes(5);

  /**
   * The first that there is in the order of {@link Kind}.
   *
   * @param tls only a server of this machine can listen so
   * @param standIn the embedded kind, which is not RabbitMQ
   */
  static RabbitMqServer start(TlsListener tls, Supplier<RabbitMqServer> standIn) {
    return new BrokerChoice<RabbitMqServer>("rabbitmq")
        .offer(Kind.ADDRESS, RabbitMqServer::given)
        .offer(
            Kind.BINARY,
            () ->
                RabbitMqInstallation.preferred()
                    .map(installed -> RabbitMqProcess.start(installed, tls)))
        .offer(
            Kind.DOCKER,
            () ->
                BrokerContainer.start(IMAGE, IMAGE_PORT)
                    .map(docker -> plain(docker.host(), docker.port(), "container", docker::close)))
        .offer(Kind.EMBEDDED, () -> Optional.of(standIn.get()))
        .preferringContainer()
        .start();
  }

  private static Optional<RabbitMqServer> given() {
    String address = System.getProperty(RabbitMqTestBroker.ADDRESS_PROPERTY, "");
    if (address.isBlank()) {
      return Optional.empty();
    }
    try {
      URI uri = new URI(address);
      if (uri.getHost() != null && uri.getPort() > 0 && uri.getUserInfo() != null) {
        return Optional.of(plain(uri, "given address", () -> {}));
      }
    } catch (URISyntaxException e) {
      // Its message would repeat the address, password included.
    }
    throw new HarnessException(
        "system property "
            + RabbitMqTestBroker.ADDRESS_PROPERTY
            + " is not of the form amqp://user:password@host:port/vhost");
  }

  /** A broker with its default user. */
  static RabbitMqServer plain(String host, int port, String kind, Runnable stop) {
    return plain(URI.create("amqp://guest:guest@" + host + ":" + port + "/%2F"), kind, stop);
  }

  private static RabbitMqServer plain(URI uri, String kind, Runnable stop) {
    return answering(uri, kind, Optional.empty(), Optional.empty(), stop);
  }

  /**
   * Waits until the broker answers, which an open port does not prove.
   *
   * @param kind how it was come by
   */
  static RabbitMqServer answering(
      URI uri,
      String kind,
      Optional<TlsEndpoint> tls,
      Optional<UnaryOperator<String>> shell,
      Runnable stop) {
    Map<String, Object> properties =
        Await.value(
            "a broker answers on " + uri.getHost() + ":" + uri.getPort(),
            ANSWER_LIMIT,
            () -> {
              try (Connection connection = connect(uri)) {
                return Optional.of(connection.getServerProperties());
              }
            });
    String product = properties.get("product") + " " + properties.get("version");
    return new RabbitMqServer(uri, product + " (" + kind + ")", tls, shell, null, stop);
  }

  /** The same as a process that a test may kill. */
  RabbitMqServer runBy(RabbitMqProcess own) {
    return new RabbitMqServer(uri, description, tls, shell, own, stop);
  }

  /**
   * The same server under the rules of a profile.
   *
   * @param end lifts those rules; the server keeps running
   */
  RabbitMqServer as(String profile, Optional<TlsEndpoint> listener, Runnable end) {
    return new RabbitMqServer(uri, description + " as " + profile, listener, shell, null, end);
  }

  /** Opens a connection of the plain client. */
  static Connection connect(URI uri) throws Exception {
    ConnectionFactory factory = new ConnectionFactory();
    factory.setUri(uri);
    return factory.newConnection("test");
  }
}
