package com.babelqueue.connect.allbrokers;

import com.babelqueue.connect.harness.BrokerChoice;
import com.babelqueue.connect.harness.TestBroker;
import java.util.Map;
import java.util.TreeMap;

/**
 * One broker and how both sides reach it: the SDK by an address, the connectors by settings. Owned
 * by the test thread, whichever thread started the broker.
 */
public abstract class BrokerAccess implements AutoCloseable {
  private final BrokerKind kind;

  BrokerAccess(BrokerKind kind, String description) {
    this.kind = kind;
    BrokerChoice.announce(kind.label(), description);
  }

  /** The broker with its plain client. */
  public abstract TestBroker client();

  /** Where the SDK finds it. */
  public abstract Address address();

  /** Makes a queue, unless the SDK or the broker does that on first use. */
  public abstract void createQueue(String queue);

  /** The settings by which a connector reaches the broker. */
  public abstract Map<String, String> connection();

  /** Settings that only a sink has; none unless overridden. */
  Map<String, String> sinkOnly() {
    return Map.of();
  }

  /** The settings of a source that reads a queue. */
  public final Map<String, String> source(String queue) {
    Map<String, String> settings = settings(kind.sourceClass(), kind.sourceQueueKey(), queue);
    settings.putAll(kind.choices(true));
    if (queue.endsWith(".fifo")) {
      settings.put("kafka.key", "none");
    }
    return settings;
  }

  /** The settings of a sink that writes a queue. */
  public final Map<String, String> sink(String queue) {
    Map<String, String> settings = settings(kind.sinkClass(), kind.sinkQueueKey(), queue);
    settings.putAll(kind.choices(false));
    settings.putAll(sinkOnly());
    return settings;
  }

  private Map<String, String> settings(String connector, String queueKey, String queue) {
    Map<String, String> settings = new TreeMap<>(connection());
    settings.put("connector.class", connector);
    // It has 5 s, which is too little while several brokers start on a busy machine.
    settings.put("validate.connection", "false");
    settings.put(queueKey, queue);
    return settings;
  }

  @Override
  public abstract void close();
}
