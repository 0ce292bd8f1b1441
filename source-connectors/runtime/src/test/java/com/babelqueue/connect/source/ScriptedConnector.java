package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigErrors;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;

/** The connector of a {@link ScriptedBroker}, which is never connected to. One thread. */
final class ScriptedConnector extends BridgeSourceConnector {
  /** A part of the names of queues that the user may not read. */
  volatile String unreadable = "secret";

  /** What the broker answers for those. */
  volatile BrokerException refusal =
      BrokerException.unusable("scripted.address", "may not be read", null);

  /** Null for a broker that cannot list its queues. */
  QueueListing listing;

  /** What an attempt to connect meets; null when all is well. */
  BrokerException failure;

  /** The setting that does not fit to others; null for none. */
  String crossProblem;

  @Override
  public ConfigDef config() {
    return TestSourceConfig.DEFINITION;
  }

  @Override
  public Class<? extends Task> taskClass() {
    return BridgeSourceTask.class;
  }

  @Override
  protected SourceConfig configure(Map<String, String> props) {
    return new TestSourceConfig(props);
  }

  @Override
  protected void crossCheck(SourceConfig parsed, ConfigErrors problems) {
    if (crossProblem != null) {
      problems.add(crossProblem, "does not fit");
    }
  }

  @Override
  protected QueueListing listing() {
    return listing;
  }

  @Override
  protected void tryConnection(SourceConfig parsed) throws BrokerException {
    if (parsed.queues().stream().anyMatch(queue -> queue.contains(unreadable))) {
      throw refusal;
    }
    if (failure != null) {
      throw failure;
    }
  }

  @Override
  protected String addressSetting() {
    return "scripted.address";
  }
}
