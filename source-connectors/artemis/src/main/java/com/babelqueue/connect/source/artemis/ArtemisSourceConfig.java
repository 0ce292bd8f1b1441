package com.babelqueue.connect.source.artemis;

import static org.apache.kafka.common.config.ConfigDef.NO_DEFAULT_VALUE;

import com.babelqueue.connect.broker.ConfigSection;
import com.babelqueue.connect.broker.QueueNames;
import com.babelqueue.connect.broker.artemis.ArtemisSettings;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.source.QueueListing;
import com.babelqueue.connect.source.SourceConfig;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.NonEmptyString;
import org.apache.kafka.common.config.ConfigException;

/** The settings of the Artemis source. Immutable; any thread may read it. */
public final class ArtemisSourceConfig extends SourceConfig {
  static final Setting<List<String>> QUEUES =
      Setting.list("artemis.queues", NO_DEFAULT_VALUE, new QueueNames())
          .high(
              "Queues",
              "The anycast queues to read, or fully qualified ones as address::queue. They are dealt "
                  + "out to at most tasks.max tasks. A broker that creates queues by use "
                  + "(auto-create-queues, its default) creates a mistyped one, too. A "
                  + "redelivery-delay of the queue's address also delays what the connector hands "
                  + "back when it is paused or stopped, so that later messages overtake it; without "
                  + "one, the default, order is kept. A name with a star, such as orders-*, stands for "
                  + "all anycast queues that fit, also for those that are made later, but not for "
                  + "those of dead letters or expired messages.");

  static final Setting<String> SUBSCRIPTION =
      Setting.text("artemis.subscription", null, new NonEmptyString())
          .medium(
              "Subscription",
              "Reads topics (multicast addresses) instead of queues: artemis.queues names them, and "
                  + "this is the shared durable subscription that keeps their messages while the "
                  + "connector is away, with the topic's name behind its own, as in to-kafka.prices. "
                  + "Others that use that name share its messages. It begins with "
                  + "the connector's first start and outlives the connector: who deletes that must "
                  + "delete the subscription's queue on the broker, or it fills.");

  static final Setting<String> SELECTOR =
      Setting.text("artemis.selector", null, new NonEmptyString())
          .low(
              "Selector",
              "Reads only messages that fit, such as region = 'eu', in the language of JMS, which "
                  + "sees properties and headers, not bodies. The others stay on their queue. With "
                  + "a subscription they are never kept, and another selector empties it: Artemis "
                  + "makes it anew and drops what it holds.");

  /** All settings, for validation and for the generated reference. */
  public static final ConfigDef CONFIG_DEF = define();

  private final ArtemisSettings broker;

  /**
   * Parses settings.
   *
   * @throws ConfigException naming the key at fault
   */
  public ArtemisSourceConfig(Map<String, String> props) {
    super(CONFIG_DEF, props);
    this.broker = new ArtemisSettings(this);
  }

  private static ConfigDef define() {
    ConfigDef def = new ConfigDef();
    new ConfigSection(def, "Artemis").add(QUEUES, SUBSCRIPTION, SELECTOR, QueueListing.REFRESH);
    ArtemisSettings.define(def);
    return defineCommon(def, ArtemisPrefetch.SET_ASIDE * ArtemisPrefetch.MOST);
  }

  @Override
  public List<String> queues() {
    return QueueNames.of(QUEUES.of(this));
  }

  @Override
  public String queuesSetting() {
    return QUEUES.key();
  }

  ArtemisSettings broker() {
    return broker;
  }

  Attachment attachment() {
    String subscription = SUBSCRIPTION.of(this);
    return new Attachment(subscription != null, subscription, SELECTOR.of(this));
  }

  /** What the broker shows as the connection's name. */
  String connectionName() {
    return connectorName() + "-" + taskId();
  }
}
