package com.babelqueue.connect.source.sqs;

import static com.babelqueue.connect.source.sqs.OpenReceiver.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.metrics.SkipReason;
import com.babelqueue.connect.contract.SystemTest;
import com.babelqueue.connect.harness.Await;
import com.babelqueue.connect.harness.LogCapture;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.Receiver.Unsettled;
import com.babelqueue.connect.testbroker.sqs.SqsGateway;
import com.babelqueue.connect.testbroker.sqs.SqsGateway.Fault;
import com.babelqueue.connect.testbroker.sqs.SqsTestBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One queue's failed calls concern that queue. A receive that throws would be a reconnect. */
@SystemTest
class SqsFaultsTest {
  private static final String RECEIVE = "ReceiveMessage";
  private static final String DELETE = "DeleteMessageBatch";

  private static SqsTestBroker broker;

  private final SqsGateway gateway = broker.gateway();
  private final List<Delivery> received = new ArrayList<>();
  private OpenReceiver receiver;

  /** Short only where a test waits for it, so that a slow machine causes no timeouts. */
  private String requestTimeout = "60000";

  @BeforeAll
  static void start() {
    broker = SqsTestBroker.start();
    broker.createQueue("dead.fifo");
  }

  @AfterEach
  void close() {
    gateway.refuseNoMore();
    if (receiver != null) {
      receiver.close();
    }
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @ParameterizedTest
  @EnumSource(Fault.class)
  void aFailingQueueBacksOffAloneAndIsNamed(Fault fault) throws Exception {
    List<String> queues = create("alone-" + fault, 10);
    String failing = queues.getFirst();
    fail(fault, (action, queue) -> queue.equals(failing));
    broker.send(failing, List.of("later"));
    try (LogCapture log = LogCapture.of("Queue " + failing + " cannot be read")) {
      open(queues);
      // Another thread first marks the queue, and then logs.
      runUntil(() -> !log.lines().isEmpty());
      assertThat(receiver.get().unreadable()).containsOnlyKeys(failing);
      assertThat(log.lines()).hasSize(1);
    }

    queues.stream().skip(1).forEach(queue -> broker.send(queue, List.of("now")));
    runUntil(() -> received.size() == 9);
    gateway.refuseNoMore();
    runUntil(() -> received.size() == 10);

    assertThat(received).extracting(Delivery::deliveryCount).containsOnly(1);
    assertThat(receiver.get().unreadable()).isEmpty();
    assertThat(gateway.connections()).isLessThan(80);
  }

  /** The test's clock stands still, so no backoff ends while the other queue is polled. */
  @Test
  void aQueueIsNotCalledDuringItsBackoff() throws Exception {
    List<String> queues = create("still", 2);
    fail(Fault.SERVER_ERROR, (action, queue) -> action.equals(RECEIVE) && queue.equals("still-0"));
    receiver = OpenReceiver.of(new SqsReceiver(config(queues, "sqs.wait.seconds", "1"), () -> 0));

    runUntil(() -> gateway.receives("still-1") >= 4);

    assertThat(gateway.failedCalls("still-0")).as("the attempts of one call").isEqualTo(3);
  }

  @ParameterizedTest
  @EnumSource(Fault.class)
  void aFailedDeleteIsRepeatedBeforeItsQueueIsReadAgain(Fault fault) throws Exception {
    List<String> queues = create("undeleted-" + fault, 2);
    String failing = queues.get(0);
    fail(fault, (action, queue) -> action.equals(DELETE) && queue.equals(failing));
    broker.send(failing, List.of("once"));
    open(queues, "sqs.wait.seconds", "1");
    runUntil(() -> receiver.get().unreadable().containsKey(failing));

    long polls = gateway.receives(failing);
    long otherPolls = gateway.receives(queues.get(1));
    runUntil(() -> gateway.receives(queues.get(1)) >= otherPolls + 3);
    assertThat(gateway.receives(failing)).isLessThanOrEqualTo(polls + 1);

    gateway.refuseNoMore();
    runUntil(() -> broker.unsettled(failing) == 0 && receiver.get().unreadable().isEmpty());
    assertThat(received).hasSize(1);
  }

  @Test
  void exactlyOnceLearnsOfADeleteThatSucceedsLater() throws Exception {
    List<String> queues = create("tracked", 2);
    fail(Fault.SERVER_ERROR, (action, queue) -> action.equals(DELETE));
    broker.send(queues.getFirst(), OpenReceiver.bodies(15));
    open(queues, "exactly.once.support", "required");
    List<CompletableFuture<?>> retries = new ArrayList<>();
    for (Unsettled one : receiver.get().accept(receiver.receiveAll(15))) {
      retries.add(one.retry().toCompletableFuture());
    }
    assertThat(retries).hasSize(15).noneMatch(CompletableFuture::isDone);

    gateway.refuseNoMore();

    runUntil(() -> retries.stream().allMatch(CompletableFuture::isDone));
    assertThat(broker.unsettled(queues.getFirst())).isZero();
  }

  @Test
  void aDeleteThatAnOutageHasFailedIsRepeatedOnTheNextConnection() throws Exception {
    List<String> queues = create("outlasting", 1);
    broker.send(queues.getFirst(), List.of("once"));
    open(queues);
    List<Delivery> taken = receiver.receive(1);
    fail(Fault.SERVER_ERROR, (action, queue) -> true);
    assertThat(receiver.get().accept(taken)).hasSize(1);
    assertOutage();

    receiver.get().close();
    gateway.refuseNoMore();
    receiver.get().open();

    Await.until("it is deleted", LIMIT, () -> broker.unsettled(queues.getFirst()) == 0);
  }

  /** Only one queue is called: the others are paused, as if their long polls were still open. */
  @ParameterizedTest
  @EnumSource(Fault.class)
  void theFailureOfAllCallsIsAnOutageThatNamesNoQueue(Fault fault) throws Exception {
    List<String> queues = create("down-" + fault, 3);
    AtomicBoolean down = new AtomicBoolean();
    fail(fault, (action, queue) -> down.get());
    open(queues);
    receiver.get().pauseQueues(Set.copyOf(queues.subList(1, 3)));
    down.set(true);

    assertOutage();
    assertThat(receiver.get().unreadable()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void theFailureOfAllReceivesIsAnOutage(int count) throws Exception {
    fail(Fault.SERVER_ERROR, (action, queue) -> action.equals(RECEIVE));
    open(create("unreceivable-" + count, count));

    assertOutage();
  }

  @Test
  void idleConnectionsThatTheServerHasClosedAreNoOutage() throws Exception {
    List<String> queues = create("idle", 30);
    // The lookups overlap, so each leaves an idle connection.
    gateway.failCalls((action, queue) -> {
      if (action.equals("GetQueueAttributes")) {
        Await.until("all lookups are open", LIMIT, () -> gateway.connections() >= 30);
      }
      return null;
    });
    open(queues, "sqs.wait.seconds", "1");
    runUntil(() -> queues.stream().allMatch(queue -> gateway.receives(queue) > 0));

    gateway.closeIdleConnections();
    broker.send(queues.getFirst(), List.of("x"));

    runUntil(() -> broker.unsettled(queues.getFirst()) == 0);
    assertThat(receiver.get().unreadable().keySet()).isSubsetOf(queues.getFirst());
    assertThat(received).extracting(Delivery::deliveryCount).containsOnly(1);
  }

  /** Few are FIFO queues, since ElasticMQ spins while a poll waits behind a locked group. */
  @Test
  void aFifthOfAllCallsFailingLosesRepeatsAndReordersNothing() throws Exception {
    List<String> ordered = List.of("many-a.fifo", "many-b.fifo", "many-c.fifo");
    ordered.forEach(queue -> broker.createQueue(queue, 600, "dead.fifo", 5));
    ordered.forEach(queue -> broker.send(queue, OpenReceiver.bodies(200)));
    List<String> queues = new ArrayList<>(create("many", 297));
    queues.forEach(queue -> broker.send(queue, List.of("x")));
    queues.addAll(ordered);
    Random random = new Random(148);
    fail(Fault.SERVER_ERROR, (action, queue) -> random.nextInt(5) == 0);

    new SqsSourceConnector().tryConnection(config(queues));
    open(queues);
    runUntil(() -> received.size() >= 897);

    for (String queue : ordered) {
      assertThat(received.stream().filter(one -> one.queue().equals(queue)).map(OpenReceiver::body))
          .isEqualTo(OpenReceiver.bodies(200));
    }
    assertThat(received).extracting(Delivery::deliveryCount).containsOnly(1);
    runUntil(() -> queues.stream().allMatch(queue -> broker.unsettled(queue) == 0));
  }

  @Test
  void aFailingMatchHidesNoOtherMatchAndNoOtherDepth() throws Exception {
    List<String> queues = create("listed", 2);
    fail(Fault.SERVER_ERROR, (action, queue) -> queue.equals("listed-0"));

    Map<String, SkipReason> skipped = new HashMap<>();
    assertThat(new SqsQueueListing().withoutDeadLetters(config(queues), queues, skipped::put))
        .containsExactly("listed-1");
    assertThat(skipped).isEqualTo(Map.of("listed-0", SkipReason.UNAVAILABLE));
    skipped.clear();
    new SqsQueueListing().withoutDeadLetters(config(queues), queues.subList(0, 1), skipped::put);
    assertThat(skipped).as("alone").isEqualTo(Map.of("listed-0", SkipReason.UNAVAILABLE));
    try (SqsDepthCheck depths = new SqsDepthCheck(config(queues))) {
      assertThat(depths.run()).containsOnlyKeys("listed-1");
    }
  }

  private void fail(Fault fault, BiPredicate<String, String> actionAndQueue) {
    requestTimeout = fault == Fault.SILENCE ? "3000" : requestTimeout;
    gateway.failCalls((action, queue) -> actionAndQueue.test(action, queue) ? fault : null);
  }

  private void assertOutage() {
    assertThatThrownBy(() -> receiver.receive(10, LIMIT))
        .isInstanceOfSatisfying(
            BrokerException.class,
            failure -> assertThat(failure.isRetriable() && !failure.isOfPlace()).isTrue());
  }

  /** Receives and deletes, as the engine would. */
  private void runUntil(BooleanSupplier done) throws Exception {
    long end = System.nanoTime() + LIMIT.toNanos();
    while (!done.getAsBoolean()) {
      assertThat(System.nanoTime() - end).as("the time beyond the limit").isNegative();
      List<Delivery> next = receiver.receive(2_000, Duration.ofMillis(100));
      received.addAll(next);
      receiver.get().accept(next);
    }
  }

  /** A message that is received in vain stays away for longer than any test waits. */
  private static List<String> create(String prefix, int count) {
    List<String> queues = IntStream.range(0, count).mapToObj(i -> prefix + "-" + i).toList();
    queues.forEach(queue -> broker.createQueue(queue, 600));
    return queues;
  }

  private void open(List<String> queues, String... pairs) throws BrokerException {
    receiver = OpenReceiver.of(new SqsReceiver(config(queues, pairs), System::nanoTime));
  }

  private SqsSourceConfig config(List<String> queues, String... pairs) {
    Stream<String> common =
        Stream.of("sqs.endpoint", gateway.endpoint(), "sqs.request.timeout.ms", requestTimeout);
    return OpenReceiver.config(
        broker,
        String.join(",", queues),
        Stream.concat(common, Stream.of(pairs)).toArray(String[]::new));
  }
}
