package com.babelqueue.connect.source.servicebus;

import com.azure.messaging.servicebus.ServiceBusMessage;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.emulator.servicebus.EntityOptions;
import com.babelqueue.connect.receivers.FlowContract;
import com.babelqueue.connect.receivers.FlowKind;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.testbroker.servicebus.ServiceBusTestBroker;
import java.time.Clock;
import java.util.List;
import java.util.Map;

@SystemTest
class ServiceBusFlowContractTest extends FlowContract {
  @Override
  protected List<FlowKind> kinds() {
    ServiceBusTestBroker broker = ServiceBusTestBroker.start();
    return List.of(
        new FlowKind("queue", broker),
        new FlowKind("queue with sessions", broker)
            .createdBy(queue -> broker.createQueue(queue, EntityOptions.standard().withSessions()))
            .groupedBy((queue, bodies) ->
                broker.send(
                    queue,
                    bodies.stream()
                        .map(body ->
                            new ServiceBusMessage(body)
                                .setSessionId("session-" + Integer.parseInt(body) % 8))
                        .toArray(ServiceBusMessage[]::new))));
  }

  @Override
  protected Receiver receiver(Map<String, String> settings) {
    return new ServiceBusReceiver(
        new ServiceBusSourceConfig(settings), Clock.systemUTC(), System::nanoTime);
  }
}
