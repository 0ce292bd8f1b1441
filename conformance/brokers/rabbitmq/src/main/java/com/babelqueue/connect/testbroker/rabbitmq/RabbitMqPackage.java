package com.babelqueue.connect.testbroker.rabbitmq;

import com.babelqueue.connect.harness.TlsListener;
import java.nio.file.Path;

/** Starts a RabbitMQ of any version from conda-forge's package. Stateless. */
public final class RabbitMqPackage {
  private RabbitMqPackage() {}

  /** Starts a server from the folder that the package is installed in. */
  public static RabbitMqTestBroker start(Path folder) {
    return new RabbitMqTestBroker(
        RabbitMqProcess.start(RabbitMqInstallation.ofConda(folder), TlsListener.NONE));
  }
}
