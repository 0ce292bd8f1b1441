package com.babelqueue.connect.sink.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SinkPluginContract;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.SharedRabbitMq;
import org.junit.jupiter.api.Test;

/** Jar, example and secrets of the RabbitMQ sink. */
class RabbitMqSinkPluginIT extends SinkPluginContract {
  RabbitMqSinkPluginIT() {
    super(9, "com/rabbitmq/client/Channel.class");
  }

  @Override
  protected TestBroker startBroker() {
    return SharedRabbitMq.orStandIn();
  }

  @Test
  void messagesGetPropertiesAndTypedHeaders() throws Exception {
    // Skips the test on the stand-in: Qpid reads an expiration as a time since 1970, not a TTL.
    SharedRabbitMq.get();

    assertThat(runExampleWithProperties().projection().toString()).contains("600000", "answers");
  }
}
