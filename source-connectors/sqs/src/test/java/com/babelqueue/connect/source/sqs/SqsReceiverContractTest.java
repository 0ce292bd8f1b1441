package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.receivers.ReceiverContract;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

@SystemTest
class SqsReceiverContractTest extends ReceiverContract {
  @Override
  protected TestBroker startBroker() {
    return SqsTestBroker.start();
  }

  @Override
  protected Receiver receiver(Map<String, String> settings) {
    return new SqsReceiver(new SqsSourceConfig(settings), System::nanoTime);
  }

  @Override
  protected Map<String, String> shortLocks() {
    return Map.of("sqs.visibility.timeout.seconds", "10");
  }

  @Override
  protected String createGroupedQueue(TestBroker at, String name) throws Exception {
    return super.createGroupedQueue(at, name + ".fifo");
  }

  /** With 2,000 groups, hundreds of them in flight, ElasticMQ's own requests time out. */
  @Override
  protected int groupsAtOnce() {
    return 50;
  }

  /** In batches, and with the deduplication ids that a FIFO queue needs. */
  @Override
  protected void sendToGroups(
      TestBroker to, String queue, List<String> bodies, UnaryOperator<String> group) {
    ((SqsTestBroker) to).send(queue, bodies, index -> group.apply(bodies.get(index)));
  }
}
