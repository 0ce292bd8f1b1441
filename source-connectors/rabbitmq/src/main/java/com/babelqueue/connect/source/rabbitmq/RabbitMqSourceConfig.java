package com.babelqueue.connect.source.rabbitmq;

import static org.apache.kafka.common.config.ConfigDef.NO_DEFAULT_VALUE;

import com.babelqueue.connect.broker.address.HttpAddress;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.definition.QueueNames;
import com.babelqueue.connect.broker.rabbitmq.QueueDeclaration;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqSettings;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.source.NamedQueues;
import com.babelqueue.connect.source.QueueListing;
import com.babelqueue.connect.source.SourceConfig;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/** The settings of the RabbitMQ source. Immutable; any thread may read it. */
public final class RabbitMqSourceConfig extends SourceConfig {
  /** AMQP 0-9-1 limits a queue name to 255 bytes. */
  static final Setting<List<String>> QUEUES =
      Setting.list("rabbitmq.queues", NO_DEFAULT_VALUE, new QueueNames(255))
          .high(
              "Queues",
              "The queues to read, assigned to at most tasks.max tasks. A wildcard such as "
                  + "orders-* needs rabbitmq.management.url, and also matches queues created "
                  + "later in the virtual host. Wildcards skip exclusive, auto-delete and "
                  + "delay queues, and by default dead-letter queues.");

  static final Setting<String> MANAGEMENT_URL =
      Setting.text("rabbitmq.management.url", null, new HttpAddress())
          .low(
              "Management plugin",
              "The URL of the management plugin, such as http://localhost:15672, which lists the "
                  + "queues for wildcards. Requests authenticate as the AMQP connection's user, or as rabbitmq.username if the connection uses a certificate.");

  static final Setting<Boolean> VERSION_GATE =
      Setting.flag("rabbitmq.version.gate", false)
          .low(
              "Version gate",
              "Whether to check the header x-schema-version before reading the body. "
                  + "Versions other than 1 are handled according to poison.policy. An envelope's "
                  + "own version is checked even if this is false. With message.format=raw, no "
                  + "version is checked.");

  static final Setting<Boolean> DEAD_LETTERS_BY_POLICY =
      Setting.flag("rabbitmq.dead.letters.by.policy", false)
          .low(
              "Dead letters by policy",
              "Set to true if the queues have a dead-letter exchange that the source cannot see, "
                  + "because a policy sets it or the user lacks the configure permission. "
                  + "The connector cannot verify this, and RabbitMQ drops rejected messages if "
                  + "the exchange is missing. If this is false and "
                  + POISON_POLICY
                  + ", "
                  + OVERSIZE_POLICY
                  + " or "
                  + DROPPED_RECORDS
                  + " is reject, the source must see the argument x-dead-letter-exchange on each queue. True also leaves messages at a quorum queue's delivery limit to RabbitMQ.");

  static final Setting<String> DELIVERY_LIMIT_BY_POLICY =
      Setting.text("rabbitmq.delivery.limit.by.policy", "", DeliveryLimit.VALIDATOR)
          .low(
              "Delivery limit by policy",
              "Tells the connector the delivery-limit that a RabbitMQ policy gives the "
                  + "quorum queues; -1 means unlimited. If empty, the connector uses the queue's "
                  + "x-delivery-limit, which defaults to 20 on RabbitMQ 4. Near the limit, the "
                  + "source dead-letters a message or keeps it unacknowledged, instead of "
                  + "requeuing it.");

  static final Setting<String> STREAM_OFFSET =
      Setting.text("rabbitmq.stream.offset", "", StreamStart.VALIDATOR)
          .medium(
              "Stream start",
              "Where to start in a stream without a stored offset: first (the oldest message), last (the last chunk), "
                  + "next (new messages), an offset, or a time such as 2026-01-31T00:00:00Z. Required for streams; must be empty for other queues.");

  public static final ConfigDef CONFIG_DEF = define();

  private final RabbitMqSettings broker;
  private final QueueDeclaration declaration;

  /**
   * Parses settings.
   *
   * @throws ConfigException naming the key at fault
   */
  public RabbitMqSourceConfig(Map<String, String> props) {
    super(CONFIG_DEF, props);
    this.broker = new RabbitMqSettings(this, largestMessage());
    this.declaration = new QueueDeclaration(this);
  }

  private static ConfigDef define() {
    ConfigDef def = new ConfigDef();
    new ConfigSection(def, "RabbitMQ")
        .add(QUEUES, MANAGEMENT_URL, VERSION_GATE, DEAD_LETTERS_BY_POLICY, DELIVERY_LIMIT_BY_POLICY)
        .add(STREAM_OFFSET, QueueListing.REFRESH);
    RabbitMqSettings.define(def);
    QueueDeclaration.define(def);
    return defineCommon(def);
  }

  @Override
  public List<String> queues() {
    return QueueNames.of(QUEUES.of(this));
  }

  @Override
  public String namespace() {
    return broker().virtualHost();
  }

  @Override
  public String queuesSetting() {
    return QUEUES.key();
  }

  RabbitMqSettings broker() {
    return broker;
  }

  QueueDeclaration declaration() {
    return declaration;
  }

  /**
   * Returns a queue's declaration. A queue that a wildcard matched is never created, so a deleted
   * queue is not recreated.
   */
  QueueDeclaration declarationOf(String queue) {
    return NamedQueues.isMatch(this, queue) ? declaration.ofExisting() : declaration;
  }

  @Override
  protected boolean readsLogs() {
    return streamStart() != null;
  }

  /** The start position in a stream, as the client sends it; null if the queues are not streams. */
  @Nullable Object streamStart() {
    return StreamStart.parse(STREAM_OFFSET.of(this));
  }

  /** The delivery limit that a policy sets; null for none. */
  @Nullable Long deliveryLimitByPolicy() {
    String limit = DELIVERY_LIMIT_BY_POLICY.of(this);
    return limit == null || limit.isEmpty() ? null : Long.valueOf(limit);
  }

  /**
   * Returns the first policy setting whose value is {@code reject}. Call only if {@link
   * #rejects()}.
   */
  String rejectingSetting() {
    return Stream.of(POISON_POLICY.key(), OVERSIZE_POLICY.key(), DROPPED_RECORDS.key())
        .filter(key -> "reject".equalsIgnoreCase(getString(key)))
        .findFirst()
        .orElseThrow();
  }
}
