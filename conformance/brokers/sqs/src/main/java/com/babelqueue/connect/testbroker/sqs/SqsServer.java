package com.babelqueue.connect.testbroker.sqs;

import com.babelqueue.connect.harness.BrokerChoice;
import com.babelqueue.connect.harness.BrokerChoice.Kind;
import com.babelqueue.connect.harness.BrokerContainer;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.elasticmq.LimitedValue;
import org.elasticmq.Limits;
import org.elasticmq.RangeLimit;
import org.elasticmq.StrictSQSLimits$;
import org.elasticmq.rest.sqs.SQSRestServer;
import org.elasticmq.rest.sqs.SQSRestServerBuilder;
import scala.collection.immutable.List;

/**
 * A service that speaks SQS, and the ways to come by one.
 *
 * @param description product, version and how it was come by
 * @param stop stops it, or leaves it alone where somebody else runs it
 */
record SqsServer(InetSocketAddress address, String description, Runnable stop) {
  /** Later images ask for an account. */
  private static final String IMAGE = "localstack/localstack:4.9.2";

  private static final int IMAGE_PORT = 4566;

  /**
   * The account that {@code conformance/cloud/run} asks for, or the first in the order of {@link
   * Kind}.
   */
  static SqsServer start() {
    return SqsAccount.requested().map(SqsAccount::server).orElseGet(SqsServer::local);
  }

  private static SqsServer local() {
    return new BrokerChoice<SqsServer>("sqs")
        .offer(
            Kind.ADDRESS,
            () ->
                BrokerChoice.given(SqsTestBroker.ADDRESS_PROPERTY)
                    .map(at -> new SqsServer(at, "SQS (given address)", () -> {})))
        .offer(Kind.DOCKER, () -> BrokerContainer.start(IMAGE, IMAGE_PORT).map(SqsServer::of))
        .offer(Kind.EMBEDDED, () -> Optional.of(embedded()))
        .start();
  }

  private static SqsServer of(BrokerContainer docker) {
    return new SqsServer(
        InetSocketAddress.createUnresolved(docker.host(), docker.port()),
        IMAGE + " (container)",
        docker::close);
  }

  /** ElasticMQ keeps its messages in the memory of this JVM. */
  private static SqsServer embedded() {
    // Each queue that is polled has a connection, and it would take 1,024.
    System.setProperty("pekko.http.server.max-connections", "10000");
    System.setProperty("pekko.http.server.backlog", "2000");
    // After a minute it would drop a response that waits unread while a slow machine fills queues.
    System.setProperty("pekko.http.server.idle-timeout", "10 minutes");
    SQSRestServer server =
        SQSRestServerBuilder.withInterface("127.0.0.1")
            .withDynamicPort()
            .withAWSRegion(SqsTestBroker.REGION)
            .withSQSLimits(strictLimits())
            .start();
    String version = SQSRestServer.class.getPackage().getImplementationVersion();
    return new SqsServer(
        InetSocketAddress.createUnresolved(
            "127.0.0.1", server.waitUntilStarted().localAddress().getPort()),
        "ElasticMQ" + (version == null ? "" : " " + version) + " (embedded)",
        server::stopAndWait);
  }

  /**
   * ElasticMQ's own limits, with the range of printable characters first. It tries the ranges in
   * turn for each character of a body, which takes most of the time of a large message.
   */
  private static Limits strictLimits() {
    Limits strict = StrictSQSLimits$.MODULE$;
    var ranges =
        ((LimitedValue<List<RangeLimit<Object>>>) strict.bodyValidCharactersLimit())
            .value()
            .partition(range -> range.isBetween((int) 'a'));
    Object reordered = new LimitedValue<>(ranges._2().prependedAll(ranges._1()));
    return (Limits)
        Proxy.newProxyInstance(
            Limits.class.getClassLoader(),
            new Class<?>[] {Limits.class},
            (proxy, method, arguments) ->
                method.getName().equals("bodyValidCharactersLimit")
                    ? reordered
                    : method.invoke(strict, arguments));
  }
}
