package com.babelqueue.connect.broker.sqs;

import com.babelqueue.connect.broker.address.HttpAddress;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.config.Setting;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.types.Password;

/**
 * The Amazon SQS connection settings that the source and the sink share: region, endpoint,
 * credentials and timeouts.
 *
 * <p>A view of a parsed configuration, which any thread may read. It also holds the {@link
 * CredentialMemory}, the only state that outlives a connection.
 */
public final class SqsSettings {
  /** The default session name, under which CloudTrail records the role's calls. */
  private static final String DEFAULT_SESSION_NAME = "babelqueue-kafka-connect";

  /** The value of {@code sqs.max.connections} that means no limit. */
  private static final int UNLIMITED_CONNECTIONS = 0;

  static final Setting<String> REGION =
      Setting.text("sqs.region", null, RegionCode.VALIDATOR)
          .high(
              "Region",
              "The AWS region of the queues, such as eu-west-1. If unset, the region is taken from queue URLs or ARNs, "
                  + "from sqs.endpoint, or from the AWS SDK's default chain (AWS_REGION, profile, instance metadata).");

  public static final Setting<String> ENDPOINT =
      Setting.text("sqs.endpoint", null, new HttpAddress())
          .medium(
              "Endpoint",
              "The URL of a VPC endpoint or an SQS-compatible server. It overrides the region's "
                  + "endpoint and the hosts in queue URLs.");

  static final Setting<String> ACCESS_KEY_ID =
      Setting.text("sqs.access.key.id")
          .high(
              "Access key id",
              "The id of a static access key. If unset, the AWS SDK's default chain looks for credentials (environment, "
                  + "web identity, profile, container, instance).");

  static final Setting<Password> SECRET_ACCESS_KEY =
      Setting.secret("sqs.secret.access.key")
          .high("Secret access key", "The secret of the static access key.");

  static final Setting<Password> SESSION_TOKEN =
      Setting.secret("sqs.session.token")
          .low("Session token", "The session token of a temporary access key.");

  static final Setting<String> ROLE_ARN =
      Setting.text("sqs.role.arn")
          .medium(
              "Role",
              "The ARN of a role to assume through STS, using the static access key or the default credentials.");

  static final Setting<String> ROLE_EXTERNAL_ID =
      Setting.text("sqs.role.external.id")
          .low("External id", "The external id that the role's trust policy asks for.");

  static final Setting<String> ROLE_SESSION_NAME =
      Setting.text("sqs.role.session.name", DEFAULT_SESSION_NAME)
          .low("Role session name", "The name under which CloudTrail records the role's calls.");

  private static final Setting<Integer> ROLE_DURATION =
      Setting.integer("sqs.role.duration.seconds", 3600, Range.between(900, 43_200))
          .low(
              "Role session length",
              "The lifetime in seconds of the role's credentials, which are renewed automatically.");

  static final Setting<String> STS_ENDPOINT =
      Setting.text("sqs.sts.endpoint", null, new HttpAddress())
          .low("STS endpoint", "The URL that overrides the region's STS endpoint.");

  private static final Setting<Integer> CONNECT_TIMEOUT =
      Setting.integer("sqs.connect.timeout.ms", 2_000, Range.atLeast(1))
          .low("Connect timeout", "How long to wait for a TCP connection, in ms.");

  public static final Setting<Integer> REQUEST_TIMEOUT =
      Setting.integer("sqs.request.timeout.ms", 5_000, Range.atLeast(100))
          .low(
              "Request timeout",
              "The timeout in ms of one call, including retries but excluding a long"
                  + " poll's wait. Some calls wait longer, because a timeout can duplicate"
                  + " messages. Deletes wait up to 4 times as long, and receives up to 8 times. The wait of a send also depends on send.timeout.ms.");

  private static final Setting<Integer> MAX_CONNECTIONS =
      Setting.integer(
              "sqs.max.connections", UNLIMITED_CONNECTIONS, Range.atLeast(UNLIMITED_CONNECTIONS))
          .low(
              "Connections",
              "The most connections that one task uses at once; 0 means no limit. Use 0 for a source with a wildcard, since each queue needs a connection.");

  /**
   * The longest timeout of a call, as a multiple of {@link #REQUEST_TIMEOUT}. After a send has
   * timed out, the sink may exceed this limit.
   */
  public static final int MAX_TIMEOUT_MULTIPLE = 8;

  /** SQS's longest wait in a long poll. */
  private static final Duration MAX_POLL_WAIT = Duration.ofSeconds(20);

  /** The lowest cap that {@link #calls} applies, however low the connection limit is. */
  private static final int MIN_CALLS = 16;

  private final AbstractConfig config;
  private final CredentialMemory credentialMemory = new CredentialMemory(Clock.systemUTC());

  /**
   * Wraps a parsed configuration.
   *
   * @param config holds the keys that {@link #define} added
   */
  public SqsSettings(AbstractConfig config) {
    this.config = Objects.requireNonNull(config, "config");
  }

  /**
   * Adds the connection's keys to a definition.
   *
   * @return the same definition, for chaining
   */
  public static ConfigDef define(ConfigDef def) {
    new ConfigSection(def, "Amazon SQS").add(REGION, ENDPOINT);
    new ConfigSection(def, "AWS credentials")
        .add(ACCESS_KEY_ID)
        .addWith(Map.of(ACCESS_KEY_ID, "."), SECRET_ACCESS_KEY, SESSION_TOKEN)
        .add(ROLE_ARN)
        .addWith(
            Map.of(ROLE_ARN, "."),
            ROLE_EXTERNAL_ID,
            ROLE_SESSION_NAME,
            ROLE_DURATION,
            STS_ENDPOINT);
    new ConfigSection(def, "AWS connections")
        .add(CONNECT_TIMEOUT, REQUEST_TIMEOUT, MAX_CONNECTIONS);
    return def;
  }

  /**
   * Reports invalid combinations of settings.
   *
   * @param queues the queues that the connector names
   * @param queueSetting the key that names them
   * @param problems receives the key at fault and a message
   */
  public void check(
      Collection<SqsQueue> queues, String queueSetting, BiConsumer<String, String> problems) {
    CredentialRules.check(this, problems);
    QueuePlaces.check(this, queues, queueSetting, problems);
  }

  /** Returns the endpoint for these queues, or empty to use their region's standard one. */
  Optional<URI> endpointFor(Collection<SqsQueue> queues) {
    return endpoint()
        .or(() -> QueuePlaces.servers(queues).filter(Objects::nonNull).findFirst())
        .or(() -> queues.stream().map(SqsQueue::regionalHost).filter(Objects::nonNull).findFirst());
  }

  CredentialMemory credentialMemory() {
    return credentialMemory;
  }

  Optional<String> region() {
    return text(REGION);
  }

  Optional<URI> endpoint() {
    return text(ENDPOINT).map(URI::create);
  }

  /** Returns the key of the setting that determines SQS's address. */
  public String addressKey() {
    return (text(ENDPOINT).isEmpty() && text(REGION).isPresent() ? REGION : ENDPOINT).key();
  }

  Optional<String> accessKeyId() {
    return text(ACCESS_KEY_ID);
  }

  Optional<String> secretAccessKey() {
    return secret(SECRET_ACCESS_KEY);
  }

  Optional<String> sessionToken() {
    return secret(SESSION_TOKEN);
  }

  Optional<String> roleArn() {
    return text(ROLE_ARN);
  }

  Optional<String> roleExternalId() {
    return text(ROLE_EXTERNAL_ID);
  }

  String roleSessionName() {
    return text(ROLE_SESSION_NAME).orElse(DEFAULT_SESSION_NAME);
  }

  int roleSeconds() {
    return ROLE_DURATION.of(config);
  }

  Optional<URI> stsEndpoint() {
    return text(STS_ENDPOINT).map(URI::create);
  }

  public Duration connectTimeout() {
    return Duration.ofMillis(CONNECT_TIMEOUT.of(config));
  }

  /** Returns the timeout of one call, excluding the wait of a long poll. */
  public Duration requestTimeout() {
    return Duration.ofMillis(REQUEST_TIMEOUT.of(config));
  }

  /** Returns the read timeout of a long poll's socket. A call's own timeout expires sooner. */
  public Duration socketTimeout() {
    return requestTimeout().multipliedBy(MAX_TIMEOUT_MULTIPLE).plus(MAX_POLL_WAIT);
  }

  public int maxConnections() {
    int set = MAX_CONNECTIONS.of(config);
    return set == UNLIMITED_CONNECTIONS ? Integer.MAX_VALUE : set;
  }

  /**
   * Caps a configured number of concurrent calls, such as sends, by the available connections.
   *
   * @param wanted the configured number of calls
   * @param connections the connections available for these calls; see also {@link
   *     #checkConnections}
   */
  public static int calls(int wanted, int connections) {
    return Math.min(wanted, Math.max(MIN_CALLS, connections));
  }

  /**
   * Reports a connection limit that is too low for a task.
   *
   * @param needed the number of connections that the task needs
   */
  public void checkConnections(int needed, BiConsumer<String, String> problems) {
    if (maxConnections() < needed) {
      problems.accept(
          MAX_CONNECTIONS.key(),
          "too low for the queues and threads of a task; set it to at least "
              + needed
              + ", or to 0");
    }
  }

  private Optional<String> text(Setting<String> setting) {
    return Optional.ofNullable(setting.of(config)).filter(value -> !value.isBlank());
  }

  private Optional<String> secret(Setting<Password> setting) {
    return Optional.ofNullable(setting.of(config))
        .map(Password::value)
        .filter(value -> !value.isBlank());
  }
}
