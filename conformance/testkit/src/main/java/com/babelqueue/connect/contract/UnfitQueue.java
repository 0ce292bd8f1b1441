package com.babelqueue.connect.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.ConnectRest;
import java.util.Map;

/**
 * What validation has to say of a queue with which a connector could not keep its promises (P4).
 *
 * @param blamed the setting that it names
 * @param settings what a connector needs to meet the fault
 */
public record UnfitQueue(String blamed, Map<String, String> settings) {
  /** One that the usual settings meet. */
  public UnfitQueue(String blamed) {
    this(blamed, Map.of());
  }

  void assertRefused(ConnectRest rest, Map<String, String> connector) {
    connector.put("name", "unfit");
    connector.putAll(settings);
    assertThat(rest.validate(connector.get("connector.class"), connector))
        .extracting(ConfigErrors::key)
        .containsExactly(blamed);
  }
}
