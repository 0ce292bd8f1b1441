package com.babelqueue.connect.source.rabbitmq;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.receivers.FlowContract;
import com.babelqueue.connect.receivers.FlowKind;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.testbroker.rabbitmq.RabbitMqTestBroker;
import com.babelqueue.connect.testbroker.rabbitmq.SharedRabbitMq;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

@SystemTest
class RabbitMqFlowContractTest extends FlowContract {
  /** The row of the guide's permissions with which the source sees a queue's arguments. */
  static final String ORDER =
      "[order](#order), and seeing x-dead-letter-exchange and other arguments";

  RabbitMqTestBroker startBroker() {
    return SharedRabbitMq.get();
  }

  @Override
  protected List<FlowKind> kinds() {
    RabbitMqTestBroker broker = startBroker();
    List<FlowKind> kinds = new ArrayList<>();
    kinds.add(kind(broker, "quorum", false));
    // It may be auto-delete, so a user who cannot see that keeps a consumer.
    kinds.add(kind(broker, "classic", false).holding(1, 0));
    for (String type : List.of("quorum", "classic")) {
      kinds.add(kind(broker, type, true).granting(ORDER).inFlight(31).holding(31, 31));
    }
    kinds.add(kind(broker, "classic", true).holding(1, 31));
    return kinds;
  }

  private static FlowKind kind(RabbitMqTestBroker broker, String type, boolean single) {
    Map<String, Object> arguments =
        Map.of("x-queue-type", type, "x-single-active-consumer", single);
    FlowKind kind =
        new FlowKind(type + (single ? " with a single active consumer" : ""), broker)
            .createdBy(queue -> broker.createQueue(queue, arguments))
            .purgedBy(queue -> broker.channel().queuePurge(queue));
    return single ? kind.forOneConsumer() : kind;
  }

  @Override
  protected Receiver receiver(Map<String, String> settings) {
    return new RabbitMqReceiver(new RabbitMqSourceConfig(settings));
  }
}
