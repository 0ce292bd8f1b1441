package com.babelqueue.connect.source.servicebus;

import com.babelqueue.connect.broker.BrokerBinding;
import com.babelqueue.connect.broker.servicebus.ServiceBusBinding;
import com.babelqueue.connect.source.BridgeSourceConnector;
import com.babelqueue.connect.source.BridgeSourceTask;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.source.SourceConfig;
import java.time.Clock;

public final class ServiceBusSourceTask extends BridgeSourceTask {
  @Override
  protected BridgeSourceConnector connector() {
    return new ServiceBusSourceConnector();
  }

  @Override
  protected BrokerBinding binding(SourceConfig config) {
    return ServiceBusBinding.BINDING;
  }

  @Override
  protected Receiver receiver(SourceConfig config, Clock clock) {
    return new ServiceBusReceiver((ServiceBusSourceConfig) config, clock, System::nanoTime);
  }
}
