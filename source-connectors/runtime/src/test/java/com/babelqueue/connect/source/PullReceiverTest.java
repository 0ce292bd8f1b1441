package com.babelqueue.connect.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.harness.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A blocking client behind pull threads: nothing is asked for beyond what the engine granted. */
class PullReceiverTest {
  private static final Duration LONG = Duration.ofSeconds(10);
  private static final long PLENTY = Long.MAX_VALUE;

  private final BlockingClient client = new BlockingClient("q");

  @AfterEach
  void close() {
    client.close();
  }

  @Test
  void asksForNothingBeforeReceiveGrantsIt() throws Exception {
    client.open();

    assertThat(client.asked.poll(200, TimeUnit.MILLISECONDS)).isNull();
    client.answer(0);
    assertThat(client.receive(1, PLENTY, Duration.ZERO)).isEmpty();
    assertThat(client.asked.poll(10, TimeUnit.SECONDS)).isEqualTo(1);
  }

  @Test
  void neverAsksForMoreThanTheFreeSlots() throws Exception {
    client.open();
    client.answer(3);
    client.answer(10);
    client.answer(2);

    List<Delivery> received = new ArrayList<>(client.receive(15, PLENTY, LONG));
    while (received.size() < 15) {
      received.addAll(client.receive(15 - received.size(), PLENTY, LONG));
    }

    assertThat(client.asked.poll(10, TimeUnit.SECONDS)).as("to begin with").isEqualTo(3);
    assertThat(client.asked.poll(10, TimeUnit.SECONDS)).isEqualTo(10);
    assertThat(client.asked.poll(10, TimeUnit.SECONDS)).isEqualTo(2);
    assertThat(client.asked).as("no slot is left to ask for").isEmpty();
  }

  @Test
  void keepsTheOrderOfAQueue() throws Exception {
    client.open();
    client.answer(5);
    client.answer(10);
    client.answer(5);

    List<String> ids = new ArrayList<>();
    while (ids.size() < 20) {
      client
          .receive(20 - ids.size(), PLENTY, LONG)
          .forEach(delivery -> ids.add(delivery.messageId()));
    }

    assertThat(ids).isEqualTo(client.produced);
  }

  @Test
  void suspendTakesTheAllowanceAway() throws Exception {
    client.open();
    client.receive(30, PLENTY, Duration.ZERO);
    assertThat(client.asked.poll(10, TimeUnit.SECONDS)).isEqualTo(7);

    client.suspend();
    client.answer(2);

    assertThat(client.drain(LONG)).as("a pull under way still counts").hasSize(2);
    assertThat(client.asked).isEmpty();
  }

  @Test
  void lateGivesUpWhatCameInAfterSuspend() throws Exception {
    client.open();
    client.receive(30, PLENTY, Duration.ZERO);
    assertThat(client.asked.poll(10, TimeUnit.SECONDS)).isEqualTo(7);
    client.suspend();

    client.answer(2);
    List<Delivery> late = new ArrayList<>();
    long deadline = System.nanoTime() + LONG.toNanos();
    while (late.size() < 2 && System.nanoTime() - deadline < 0) {
      late.addAll(client.late());
      Thread.onSpinWait();
    }

    assertThat(late).hasSize(2);
    assertThat(client.asked).isEmpty();
  }

  @Test
  void aQueueWhosePullsComeBackFullIsPulledFromByMore() throws Exception {
    client.extraPulls = 3;
    client.open();
    client.receive(500, PLENTY, Duration.ZERO);

    for (int i = 0; i < 5; i++) {
      client.answer(10);
    }
    awaitPulls(4);

    for (int i = 0; i < 3; i++) {
      client.answer(i);
    }
    awaitPulls(1);
  }

  /** A look asks for one message where no slot is left, and so only one thread of a queue looks. */
  @Test
  void furtherPullsOfAQueueWaitForSlots() throws Exception {
    client.extraPulls = 1;
    client.open();
    client.answer(10);
    client.receive(40, PLENTY, LONG);
    awaitPulls(2);

    assertThat(client.asked).containsExactly(10, 10, 10);
  }

  /** Sixteen calls for ten messages of a mebibyte each would fill a small worker. */
  @Test
  void noMoreLargeMessagesAreAskedForThanFit() throws Exception {
    int mib = 1024 * 1024;
    client.extraPulls = 15;
    client.bytes = mib;
    client.open();
    client.answer(1);
    client.receive(500, 8L * mib, LONG);
    awaitPulls(1);
    client.asked.clear();

    client.receive(500, 8L * mib, Duration.ZERO);
    client.answer(2);
    client.answer(0);
    Await.until(
        "it asks again",
        LONG,
        () -> {
          client.receive(500, 8L * mib, Duration.ZERO);
          return client.answers.isEmpty() && !client.asked.isEmpty();
        });

    assertThat(client.asked).allMatch(asked -> asked <= 8);
  }

  /** Waits until so many pulls are under way, and no answer waits for one. */
  private void awaitPulls(int count) {
    Await.until(
        count + " pulls at once",
        LONG,
        () -> client.answers.isEmpty() && client.underWay.get() == count);
  }

  @Test
  void aFailureOfAPullComesOutOfReceiveBehindWhatWasPulled() throws Exception {
    client.open();
    client.answer(1);
    client.fail(BrokerException.outage("gone", null));

    assertThat(client.receive(20, PLENTY, LONG)).hasSize(1);
    assertThatThrownBy(() -> client.receive(20, PLENTY, LONG)).hasMessage("gone");
  }

  @Test
  void wakeupEndsAReceive() throws Exception {
    client.open();
    client.wakeup();

    assertThat(client.receive(1, PLENTY, LONG)).isEmpty();
  }

  @Test
  void opensAgainAfterAClose() throws Exception {
    client.open();
    client.receive(1, PLENTY, Duration.ZERO);
    client.close();
    client.open();
    client.answer(1);

    assertThat(client.receive(1, PLENTY, LONG)).hasSize(1);
    assertThat(client.connects).isEqualTo(2);
    assertThat(client.disconnects).isEqualTo(1);
  }

  /** Whatever the look at idle queues misses, their turn comes. */
  @Test
  void queuesThatShareAThreadAreAllPulledFrom() throws Exception {
    try (BlockingClient shared = new BlockingClient("a", "b", "c")) {
      shared.threads = 1;
      shared.open();
      shared.receive(10, PLENTY, Duration.ZERO);
      Await.until("each had its turn twice", LONG, () -> shared.asked.size() >= 6);
      shared.answer(2);

      assertThat(shared.receive(10, PLENTY, LONG)).hasSize(2);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 9})
  void addsAndDropsQueuesOnTheOpenConnection(int threads) throws Exception {
    try (BlockingClient changing = new BlockingClient("a", "b")) {
      changing.threads = threads;
      changing.blocks = false;
      changing.open();
      changing.receive(10, PLENTY, Duration.ZERO);

      assertThat(changing.switchQueues(configOf("b", "c", "d"))).isTrue();
      Await.until("a is dropped", LONG, () -> changing.forgotten.contains("a"));
      changing.pulled.clear();
      Await.until("the others are read", LONG, () -> changing.pulled.size() >= 3);
      assertThat(changing.pulled).containsExactlyInAnyOrder("b", "c", "d");

      changing.switchQueues(configOf("a"));
      Await.until("a is read again", LONG, () -> changing.pulled.contains("a"));
      assertThat(changing.connects).isEqualTo(1);
      assertThat(changing.disconnects).isZero();
    }
  }

  @Test
  void handsOnWhatThePullOfADroppedQueueReturns() throws Exception {
    client.open();
    client.receive(10, PLENTY, Duration.ZERO);
    Await.until("the pull is under way", LONG, () -> client.underWay.get() == 1);

    client.switchQueues(configOf("other"));
    client.answer(2);

    assertThat(client.receive(10, PLENTY, LONG)).hasSize(2);
  }

  @Test
  void passesOnWhatNobodyTookBeforeTheClose() throws Exception {
    client.open();
    client.receive(100, PLENTY, Duration.ZERO);
    client.answer(2);
    Await.until("the next pull has begun", LONG, () -> client.asked.size() == 2);

    client.close();

    assertThat(client.discarded).extracting(Delivery::messageId).isEqualTo(client.produced);
  }

  private static TestSourceConfig configOf(String... queues) {
    return new TestSourceConfig(
        TestSourceConfig.settings("scripted.queues", String.join(",", queues)));
  }

  /** A client whose receive call blocks until the test answers it. */
  private static final class BlockingClient extends PullReceiver<SourceConfig> {
    private final BlockingQueue<Integer> asked = new LinkedBlockingQueue<>();
    private final BlockingQueue<Object> answers = new LinkedBlockingQueue<>();
    private final List<String> produced = new ArrayList<>();
    private final AtomicInteger underWay = new AtomicInteger();
    private final Set<String> pulled = ConcurrentHashMap.newKeySet();
    private final Set<String> forgotten = ConcurrentHashMap.newKeySet();
    private final List<Delivery> discarded = new ArrayList<>();
    private boolean blocks = true;
    private int threads;
    private int extraPulls;
    private int bytes;
    private int connects;
    private int disconnects;
    private int next;

    BlockingClient(String... queues) {
      super(configOf(queues), "test-pull");
      threads = queues.length;
    }

    @Override
    protected boolean prepareFor(SourceConfig other) {
      return true;
    }

    @Override
    protected LongPoll longPoll() {
      return blocks
          ? null
          : (queue, max, wait) -> {
            pulled.add(queue);
            return new CompletableFuture<List<Delivery>>()
                .completeOnTimeout(List.of(), 5, TimeUnit.MILLISECONDS);
          };
    }

    @Override
    protected void forget(String queue) {
      forgotten.add(queue);
    }

    @Override
    protected void discarded(List<Delivery> deliveries) {
      discarded.addAll(deliveries);
    }

    @Override
    protected int pullThreads() {
      return threads;
    }

    @Override
    protected Set<String> filled(List<String> idle) {
      return Set.of();
    }

    void answer(int count) {
      List<Delivery> deliveries = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        String id = "m" + next++;
        produced.add(id);
        deliveries.add(Deliveries.of("q", new byte[bytes], id, 1).messageId(id).build());
      }
      answers.add(deliveries);
    }

    void fail(BrokerException failure) {
      answers.add(failure);
    }

    @Override
    protected void connect() {
      connects++;
    }

    @Override
    @SuppressWarnings("unchecked")
    protected List<Delivery> pull(String queue, int max, Duration wait)
        throws BrokerException, InterruptedException {
      asked.add(max);
      underWay.incrementAndGet();
      Object answer = answers.poll(extraPulls == 0 && wait.isZero() ? 0 : 20, TimeUnit.SECONDS);
      underWay.decrementAndGet();
      if (answer instanceof BrokerException failure) {
        throw failure;
      }
      return answer == null ? List.of() : (List<Delivery>) answer;
    }

    @Override
    protected int pullBatch() {
      return 10;
    }

    @Override
    protected int extraPulls() {
      return extraPulls;
    }

    @Override
    protected void disconnect() {
      disconnects++;
    }

    @Override
    public long epoch() {
      return 1;
    }

    @Override
    public int settlementBatch() {
      return 10;
    }

    @Override
    public List<Unsettled> accept(List<Delivery> deliveries) {
      return List.of();
    }

    @Override
    public List<Unsettled> reject(List<Delivery> deliveries, String reason) {
      return List.of();
    }

    @Override
    public List<Unsettled> release(List<Delivery> deliveries) {
      return List.of();
    }
  }
}
