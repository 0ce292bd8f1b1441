package com.babelqueue.connect.allbrokers;

import com.babelqueue.connect.harness.TestBroker;
import java.util.Map;

/** A {@link TestBroker}, which all brokers will be in the end. */
class TestBrokerAccess extends BrokerAccess {
  private final TestBroker broker;
  private final Address address;

  /**
   * Takes over a broker that runs.
   *
   * @param url where the SDK finds it, with {@code %s} for host and port
   */
  TestBrokerAccess(BrokerKind kind, TestBroker broker, String url) {
    this(
        kind,
        broker,
        Address.of(
            url.formatted(broker.address().getHostString() + ":" + broker.address().getPort())));
  }

  /** Takes over a broker that runs, and whose URL does not say all. */
  TestBrokerAccess(BrokerKind kind, TestBroker broker, Address address) {
    super(kind, broker.describe());
    this.broker = broker;
    this.address = address;
  }

  @Override
  public TestBroker client() {
    return broker;
  }

  @Override
  public Address address() {
    return address;
  }

  @Override
  public void createQueue(String queue) {
    try {
      broker.createQueue(queue);
    } catch (Exception e) {
      throw new IllegalStateException("no queue " + queue, e);
    }
  }

  @Override
  public Map<String, String> connection() {
    return broker.connection(broker.address());
  }

  @Override
  public void close() {
    broker.close();
  }
}
