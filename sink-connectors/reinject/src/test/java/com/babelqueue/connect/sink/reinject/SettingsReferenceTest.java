package com.babelqueue.connect.sink.reinject;

import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.contract.ReferencePages;
import com.babelqueue.connect.contract.SettingsReference;
import java.io.IOException;
import org.apache.kafka.common.config.ConfigDef;
import org.junit.jupiter.api.Test;

/** The settings page of re-injection and redrive. */
class SettingsReferenceTest {

  @Test
  void theReferenceIsUpToDate() throws IOException {
    ConfigDef definition = new ConfigDef(ReinjectConfig.CONFIG_DEF);
    new ConfigSection(definition, "Prefixes").add(KafkaSettings.CLIENT_SETTINGS);

    ReferencePages.assertPublished(
        "reinject",
        SettingsReference.markdown(
            "Re-injection and redrive settings",
            "`"
                + ReinjectSinkConnector.class.getName()
                + "` returns the records of retry topics, or dead letters, to their work topic.",
            definition));
  }
}
