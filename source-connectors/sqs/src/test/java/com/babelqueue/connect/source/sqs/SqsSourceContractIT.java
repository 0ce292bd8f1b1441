package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.contract.GroupedQueue;
import com.babelqueue.connect.contract.SourceContract;
import com.babelqueue.connect.contract.UnfitQueue;
import com.babelqueue.connect.harness.TestBroker;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** The promises of every source, on standard queues; SqsSourceOrderIT has those of FIFO queues. */
class SqsSourceContractIT extends SourceContract {
  @Override
  protected TestBroker startBroker() {
    return SqsTestBroker.start();
  }

  @Override
  protected boolean takesPatterns() {
    return true;
  }

  @Override
  protected String versionHeader() {
    return "bq-schema-version";
  }

  /** Three full receive calls, each above the limit; SQS pushes nothing beyond a call. */
  @Override
  protected int largeMessagesBeyondThePrefetch() {
    return 30;
  }

  @Override
  protected Map<String, String> shortLocks() {
    return Map.of("sqs.visibility.timeout.seconds", "10");
  }

  /** With the timeout that SQS has by default; tests wait it out after a kill. */
  @Override
  protected void createOrderedQueue(TestBroker at, String name) throws Exception {
    createLockingQueue(at, name, Duration.ofSeconds(30));
  }

  /** Its messages are visible again at once. */
  @Override
  protected UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception {
    ((SqsTestBroker) at).createQueue(name, 0);
    return new UnfitQueue("sqs.visibility.timeout.seconds");
  }

  @Override
  protected Optional<Map<String, String>> createLockingQueue(
      TestBroker at, String name, Duration lock) throws Exception {
    ((SqsTestBroker) at).createQueue(name, (int) lock.toSeconds());
    return Optional.of(Map.of());
  }

  @Override
  protected Optional<GroupedQueue> createGroupedQueue(TestBroker at, String name) {
    SqsTestBroker sqs = (SqsTestBroker) at;
    String queue = name + ".fifo";
    sqs.createQueue(queue, 10);
    Map<String, String> settings = sqs.source(queue, sqs.address());
    // The long poll of a stopped task would hide the group until its visibility timeout.
    settings.put("sqs.wait.seconds", "1");
    return Optional.of(
        new GroupedQueue(
            settings, true, (group, bodies) -> sqs.send(queue, bodies, number -> group)));
  }
}
