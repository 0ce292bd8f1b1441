package com.babelqueue.connect.source.artemis;

import static org.apache.kafka.common.config.ConfigDef.NO_DEFAULT_VALUE;

import com.babelqueue.connect.broker.artemis.ArtemisSettings;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.definition.QueueNames;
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
              "The queues to read: anycast queue names, or address::queue for any queue. A "
                  + "wildcard such as orders-* also matches queues created later, but by default "
                  + "not the broker's dead-letter or expiry queues. By default the broker "
                  + "creates a queue for a mistyped name (auto-create-queues). If the address "
                  + "has a redelivery-delay, pausing or stopping the connector can reorder "
                  + "messages.");

  static final Setting<String> SUBSCRIPTION =
      Setting.text("artemis.subscription", null, new NonEmptyString())
          .medium(
              "Subscription",
              "The name of a shared durable subscription. If set, artemis.queues lists "
                  + "topics (multicast addresses). The first start creates a queue for each "
                  + "topic, by default named SUBSCRIPTION.TOPIC:global. Other consumers of the "
                  + "subscription share its messages. When you delete the connector, delete "
                  + "these queues too, or they keep growing.");

  static final Setting<String> SELECTOR =
      Setting.text("artemis.selector", null, new NonEmptyString())
          .low(
              "Selector",
              "A JMS selector on properties and headers, such as region = 'eu'. "
                  + "Non-matching messages stay on their queue. With artemis.subscription, they "
                  + "are discarded instead. Changing a subscription's selector makes Artemis "
                  + "recreate the subscription and drop its messages.");

  static final Setting<Boolean> DEAD_LETTER_ADDRESS_EXISTS =
      Setting.flag("artemis.dead.letter.address.exists", false)
          .low(
              "Dead-letter address exists",
              "Set to true to confirm that each queue has a dead-letter address with a queue, "
                  + "without which the broker drops rejected messages. A source that rejects "
                  + "messages needs this if it cannot look the address up: without the management "
                  + "permissions, or on ActiveMQ Classic.");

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
    new ConfigSection(def, "Artemis")
        .add(QUEUES, SUBSCRIPTION, SELECTOR, QueueListing.REFRESH)
        .addWith(REJECTING, DEAD_LETTER_ADDRESS_EXISTS);
    ArtemisSettings.define(def);
    return defineCommon(def, ArtemisPrefetch.SET_ASIDE * ArtemisPrefetch.MAX_WINDOW);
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
    return new Attachment(subscription != null, subscription, SELECTOR.of(this), Map.of());
  }
}
