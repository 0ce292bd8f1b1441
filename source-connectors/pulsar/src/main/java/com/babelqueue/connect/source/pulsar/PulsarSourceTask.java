package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.BrokerBinding;
import com.babelqueue.connect.broker.pulsar.PulsarBinding;
import com.babelqueue.connect.source.BridgeSourceConnector;
import com.babelqueue.connect.source.BridgeSourceTask;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.source.SourceConfig;
import java.time.Clock;

public final class PulsarSourceTask extends BridgeSourceTask {
  @Override
  protected BridgeSourceConnector connector() {
    return new PulsarSourceConnector();
  }

  @Override
  protected BrokerBinding binding(SourceConfig config) {
    return PulsarBinding.BINDING;
  }

  @Override
  protected Receiver receiver(SourceConfig config, Clock clock) {
    return new PulsarReceiver((PulsarSourceConfig) config, System::nanoTime);
  }
}
