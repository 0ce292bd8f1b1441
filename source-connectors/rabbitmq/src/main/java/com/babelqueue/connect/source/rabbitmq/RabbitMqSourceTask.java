package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.broker.BrokerBinding;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqBinding;
import com.babelqueue.connect.source.BridgeSourceConnector;
import com.babelqueue.connect.source.BridgeSourceTask;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.StoredPosition;
import java.time.Clock;

public final class RabbitMqSourceTask extends BridgeSourceTask {
  @Override
  protected BridgeSourceConnector connector() {
    return new RabbitMqSourceConnector();
  }

  @Override
  protected BrokerBinding binding(SourceConfig config) {
    return RabbitMqBinding.of(RabbitMqSourceConfig.VERSION_GATE.of(config));
  }

  @Override
  protected Receiver receiver(SourceConfig config, Clock clock) {
    RabbitMqSourceConfig own = (RabbitMqSourceConfig) config;
    return own.readsLogs()
        ? new StreamReceiver(
            own,
            queues -> StoredPosition.read(context.offsetStorageReader(), queues),
            System::nanoTime)
        : new RabbitMqReceiver(own);
  }
}
