package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.InstalledServers;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqPackage;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import org.junit.jupiter.api.Assumptions;

/** RabbitMQ 3 does not serve a backlog to the consumer that a cancel has made the active one. */
@SystemTest
class OldestRabbitMqFlowTest extends RabbitMqFlowContractTest {
  private static final String SERVER = "oldest-rabbitmq-server";

  @Override
  RabbitMqTestBroker startBroker() {
    return InstalledServers.folder(SERVER)
        .map(RabbitMqPackage::start)
        .orElseGet(() -> Assumptions.abort(InstalledServers.missing(SERVER)));
  }
}
