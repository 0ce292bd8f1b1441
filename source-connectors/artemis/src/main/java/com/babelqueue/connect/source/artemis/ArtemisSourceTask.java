package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.broker.BrokerBinding;
import com.babelqueue.connect.broker.artemis.ArtemisBinding;
import com.babelqueue.connect.source.BridgeSourceConnector;
import com.babelqueue.connect.source.BridgeSourceTask;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.source.SourceConfig;
import java.time.Clock;

public final class ArtemisSourceTask extends BridgeSourceTask {
  @Override
  protected BridgeSourceConnector connector() {
    return new ArtemisSourceConnector();
  }

  @Override
  protected BrokerBinding binding(SourceConfig config) {
    return ArtemisBinding.BINDING;
  }

  @Override
  protected Receiver receiver(SourceConfig config, Clock clock) {
    return new ArtemisReceiver((ArtemisSourceConfig) config, System::nanoTime);
  }
}
