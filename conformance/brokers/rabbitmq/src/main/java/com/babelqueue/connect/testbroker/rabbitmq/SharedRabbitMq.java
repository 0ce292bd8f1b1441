package com.babelqueue.connect.testbroker.rabbitmq;

import com.babelqueue.connect.harness.BrokerChoice;
import com.babelqueue.connect.harness.TlsListener;
import org.opentest4j.TestAbortedException;

/**
 * One RabbitMQ for all tests of a JVM that change nothing but queues and users of their own, since
 * a server takes seconds to start. It ends with the JVM. One test thread.
 */
public final class SharedRabbitMq extends RabbitMqTestBroker {
  /** Null until asked for. */
  private static SharedRabbitMq running;

  /** Null until asked for. */
  private String management;

  private SharedRabbitMq() {
    super(rabbitMq(TlsListener.NONE));
    Runtime.getRuntime().addShutdownHook(new Thread(super::close));
  }

  /** Returns it, started or found at the first call; aborts the tests where there is none. */
  public static RabbitMqTestBroker get() {
    if (running == null) {
      running = new SharedRabbitMq();
    } else {
      BrokerChoice.announce(running.name(), running.describe());
    }
    return running;
  }

  /** The same, or where there is no RabbitMQ the embedded stand-in, which the caller closes. */
  public static RabbitMqTestBroker orStandIn() {
    try {
      return get();
    } catch (TestAbortedException e) {
      return startStandIn();
    }
  }

  @Override
  public String startManagement() {
    if (management == null) {
      management = super.startManagement();
    }
    return management;
  }

  /** Leaves it to the next test. */
  @Override
  public void close() {}
}
