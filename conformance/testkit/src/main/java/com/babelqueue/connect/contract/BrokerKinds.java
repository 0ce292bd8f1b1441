package com.babelqueue.connect.contract;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.babelqueue.connect.harness.BrokerChoice;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

/** The base of tests that start each kind of a test broker. It restores the system properties. */
public abstract class BrokerKinds {
  private final Properties before = (Properties) System.getProperties().clone();

  @BeforeAll
  static void needsBrokers() {
    BrokerChoice.assumeBrokers();
  }

  /** Allows only this kind. A container is tried only in a build that asks for containers. */
  protected static void choose(String kind) {
    assumeTrue(
        !kind.equals("docker") || kind.equals(System.getProperty(BrokerChoice.PROPERTY)),
        "needs Docker and -Dbroker=docker");
    System.setProperty(BrokerChoice.PROPERTY, kind);
  }

  @AfterEach
  final void restoreProperties() {
    System.setProperties(before);
  }
}
