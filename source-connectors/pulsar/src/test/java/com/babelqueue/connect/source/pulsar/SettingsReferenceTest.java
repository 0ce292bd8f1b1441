package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.pulsar.PassThrough;
import com.babelqueue.connect.broker.pulsar.PulsarSettings;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.contract.SettingsReferenceContract;
import java.util.List;

/** The settings page of the Pulsar source. */
class SettingsReferenceTest extends SettingsReferenceContract {
  SettingsReferenceTest() {
    super(
        "Pulsar source",
        PulsarSourceConnector.class,
        "moves messages from Pulsar topics to Kafka.",
        PulsarSourceConfig.CONFIG_DEF);
  }

  @Override
  protected List<Setting<?>> prefixSettings() {
    return List.of(
        PulsarSettings.CLIENT_SETTINGS,
        Setting.text(PassThrough.CONSUMER.prefix() + "*")
            .low(
                "Settings of Pulsar's consumer, such as consumerName, priorityLevel or "
                    + "maxPendingChunkedMessage."));
  }
}
