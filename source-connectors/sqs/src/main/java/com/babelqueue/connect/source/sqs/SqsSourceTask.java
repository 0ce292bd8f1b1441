package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.broker.BrokerBinding;
import com.babelqueue.connect.broker.sqs.SqsBinding;
import com.babelqueue.connect.source.BridgeSourceConnector;
import com.babelqueue.connect.source.BridgeSourceTask;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.source.SourceConfig;
import java.time.Clock;

public final class SqsSourceTask extends BridgeSourceTask {
  @Override
  protected BridgeSourceConnector connector() {
    return new SqsSourceConnector();
  }

  @Override
  protected BrokerBinding binding(SourceConfig config) {
    return SqsBinding.BINDING;
  }

  @Override
  protected Receiver receiver(SourceConfig config, Clock clock) {
    return new SqsReceiver((SqsSourceConfig) config, System::nanoTime);
  }
}
