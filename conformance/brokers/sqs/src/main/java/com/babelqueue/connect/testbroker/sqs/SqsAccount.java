package com.babelqueue.connect.testbroker.sqs;

import com.babelqueue.connect.harness.HarnessException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sqs.endpoints.SqsEndpointProvider;

/**
 * An AWS account in which tests create queues under a prefix, and which has none of them left after
 * {@link #close} or the JVM's orderly end. Tests reach it through a {@link SqsRelay}. One test
 * thread.
 */
public final class SqsAccount implements AutoCloseable {
  /** Set by {@code conformance/cloud/run} alone; credentials in the environment do not suffice. */
  private static final String PREFIX_PROPERTY = "babelqueue.cloud.prefix";

  private final Map<String, String> connection = new HashMap<>();
  private final URI endpoint;
  private final SqsRelay relay;
  private final Runnable afterwards;
  private final Thread endWithJvm;

  private SqsAccount(String prefix, Map<String, String> environment, Runnable afterwards) {
    String region = required(environment, "AWS_REGION");
    String id = required(environment, "AWS_ACCESS_KEY_ID");
    String secret = required(environment, "AWS_SECRET_ACCESS_KEY");
    String token = environment.getOrDefault("AWS_SESSION_TOKEN", "");
    String other = environment.getOrDefault("AWS_ENDPOINT_URL_SQS", "");
    connection.put("sqs.region", region);
    connection.put("sqs.access.key.id", id);
    connection.put("sqs.secret.access.key", secret);
    connection.put("sqs.session.token", token);
    connection.put("sqs.endpoint", other);
    AwsCredentials credentials =
        token.isEmpty()
            ? AwsBasicCredentials.create(id, secret)
            : AwsSessionCredentials.create(id, secret, token);
    this.endpoint =
        other.isEmpty()
            ? SqsEndpointProvider.defaultProvider()
                .resolveEndpoint(params -> params.region(Region.of(region)))
                .join()
                .endpointUrl()
                .toUri()
            : URI.create(other);
    // Test classes run side by side, and use the same queue names.
    String own = prefix + "-" + UUID.randomUUID().toString().substring(0, 4);
    this.relay = new SqsRelay(endpoint, region, credentials, own);
    this.afterwards = afterwards;
    this.endWithJvm = new Thread(relay::close, "delete the queues " + own);
    Runtime.getRuntime().addShutdownHook(endWithJvm);
  }

  private static String required(Map<String, String> environment, String variable) {
    String value = environment.getOrDefault(variable, "");
    if (value.isBlank()) {
      throw new HarnessException("Nothing was contacted: set " + variable + " in the environment");
    }
    return value;
  }

  /** The account that {@code conformance/cloud/run} asks for; empty in any other build. */
  static Optional<SqsAccount> requested() {
    return Optional.ofNullable(System.getProperty(PREFIX_PROPERTY))
        .map(prefix -> new SqsAccount(prefix, System.getenv(), () -> {}));
  }

  /** The same, or else one on a moto of its own. */
  public static SqsAccount requestedOrMoto() {
    return requested()
        .orElseGet(() -> {
          SqsServer moto = Moto.start();
          return at(moto.address(), moto.stop());
        });
  }

  /** An account on a server of the tests. */
  static SqsAccount at(InetSocketAddress server, Runnable afterwards) {
    Map<String, String> environment = new HashMap<>();
    for (String key : List.of("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")) {
      environment.put(key, "any");
    }
    environment.put("AWS_REGION", SqsTestBroker.REGION);
    environment.put("AWS_ENDPOINT_URL_SQS", SqsTestBroker.endpoint(server));
    return new SqsAccount("bqtest", environment, afterwards);
  }

  SqsServer server() {
    return new SqsServer(relay.address(), "the account at " + endpoint.getHost(), this::close);
  }

  /** The settings with which a connector reaches the account itself, not through the relay. */
  public Map<String, String> directConnection() {
    return Map.copyOf(connection);
  }

  /** What a test's queue is called in the account. */
  public String realName(String queue) {
    return relay.realName(queue);
  }

  @Override
  public void close() {
    try {
      relay.close();
      Runtime.getRuntime().removeShutdownHook(endWithJvm);
    } finally {
      afterwards.run();
    }
  }
}
