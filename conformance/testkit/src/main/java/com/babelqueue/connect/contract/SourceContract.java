package com.babelqueue.connect.contract;

import static com.babelqueue.connect.contract.Capability.CHAOS;
import static com.babelqueue.connect.contract.Capability.COMPETING_CONSUMERS;
import static com.babelqueue.connect.contract.Capability.EXACTLY_ONCE;
import static com.babelqueue.connect.contract.Capability.FAULT_RECOVERY;
import static com.babelqueue.connect.contract.Capability.HEADERS;
import static com.babelqueue.connect.contract.Capability.LOCKS;
import static com.babelqueue.connect.contract.Capability.TAKEOVER;
import static com.babelqueue.connect.contract.Capability.VERSION_GATE;
import static com.babelqueue.connect.contract.Capability.WILDCARDS;

import com.babelqueue.connect.harness.TestBroker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The promises of every source (SOURCE-1 to SOURCE-8 in docs/development/promises.md), checked on
 * the built plugin jar in a real worker against a real broker. A broker's module subclasses it,
 * names its {@link TestBroker} and lists its {@link #capabilities}.
 *
 * <p>This class is the list of the tests and of what each one needs. The steps are in one scenario
 * class per subject.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SystemTest
public abstract class SourceContract extends SourceTest {

  @RegisterExtension private final CapabilityCheck check = new CapabilityCheck(this::capabilities);

  /**
   * What this source has, and why it lacks the rest; called after {@link #startBroker}. By default
   * it follows from the other methods of this class and from the broker.
   */
  protected Capabilities capabilities() {
    return Capabilities.of(FAULT_RECOVERY, CHAOS, TAKEOVER, EXACTLY_ONCE, LOCKS)
        .withIf(broker.carriesHeaders(), HEADERS, "messages have no headers")
        .withIf(versionHeader() != null, VERSION_GATE, "the binding has no version header")
        .withIf(takesPatterns(), WILDCARDS, "queues are named one by one")
        .withIf(!broker.keepsMessages(), COMPETING_CONSUMERS, "every reader gets every message");
  }

  /** Whether the default {@link #capabilities} include {@link Capability#WILDCARDS}. */
  protected boolean takesPatterns() {
    return false;
  }

  /** What a broker needs beside its address so that its queues can be listed. */
  protected Map<String, String> listing(TestBroker from) {
    return Map.of();
  }

  /**
   * How much is in flight when Kafka has long been silent: everything that may be, unless the
   * client asks its broker for more only now and then.
   */
  protected int surelyInFlight() {
    return IN_FLIGHT;
  }

  /**
   * Creates a queue whose messages are delivered again when they stay unsettled for so long.
   *
   * @return the settings that the source needs for it; empty where a message stays with its
   *     connection
   */
  protected Optional<Map<String, String>> createLockingQueue(
      TestBroker at, String name, Duration lock) throws Exception {
    return Optional.empty();
  }

  /**
   * Creates a queue from which this source would lose messages, repeat them for ever, or get none.
   */
  protected abstract UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception;

  /**
   * Creates a queue whose groups, sessions or keys keep their order.
   *
   * @return empty where the broker has none
   */
  protected Optional<GroupedQueue> createGroupedQueue(TestBroker at, String name) throws Exception {
    return Optional.empty();
  }

  /** Sends messages of which none has to wait for another, as those of one session would. */
  protected void sendUnrelated(TestBroker to, String queue, List<String> bodies) throws Exception {
    to.send(queue, bodies);
  }

  /** Whether a record shows that its broker may have put the message behind later ones. */
  protected boolean mayBeDisplaced(ConsumerRecord<byte[], byte[]> record) {
    return false;
  }

  /**
   * Whether the order also holds when a frozen worker is replaced; as {@link #keepsOrder} by
   * default. docs/development/guarantees.md names each exception.
   */
  protected boolean keepsOrderInATakeover(boolean exactlyOnce) {
    return keepsOrder();
  }

  /** Whether the broker gives each message a number by which its redelivery is known. */
  protected boolean numbersMessages() {
    return true;
  }

  /** Whether a task that needs no messages does not notice that its broker is gone. */
  protected boolean missesAnOutageWhileIdle() {
    return false;
  }

  /** Settings with which locks of a crashed task end soon; none where there are no locks. */
  protected Map<String, String> shortLocks() {
    return Map.of();
  }

  /** How many messages of 240 KB are more than the client holds of its prefetch. */
  protected int largeMessagesBeyondThePrefetch() {
    return 200;
  }

  @Test
  void aMessageArrivesAsTheContractSays() throws Exception {
    new SourceDelivery(this).aMessageArrivesAsTheContractSays();
  }

  @Test
  @OnOneBroker
  void poisonGoesToTheDeadLetterTopicByteForByte() throws Exception {
    new SourceDelivery(this).poisonGoesToTheDeadLetterTopicByteForByte();
  }

  @Test
  @PerClient
  void severalQueuesAreReadByTheirOwnTasksIntoTheirOwnTopics(@TempDir Path folder)
      throws Exception {
    new SourceDelivery(this).severalQueuesAreReadByTheirOwnTasksIntoTheirOwnTopics(folder);
  }

  @Test
  void messagesTooLargeForKafkaStopNobody() throws Exception {
    new SourceDelivery(this).messagesTooLargeForKafkaStopNobody();
  }

  @Test
  @OnOneBroker
  void aMessageReachesOnlyTopicsThatTheSettingsNameAndThatTakeIt() throws Exception {
    new SourceDelivery(this).aMessageReachesOnlyTopicsThatTheSettingsNameAndThatTakeIt();
  }

  @Test
  void oddMessagesAreAccountedForAndDisturbNobody() throws Exception {
    new SourceDelivery(this).oddMessagesAreAccountedForAndDisturbNobody();
  }

  @Test
  @OnOneBroker
  void validationLooksAtTheTopicsToo() throws Exception {
    new SourceDelivery(this).validationLooksAtTheTopicsToo();
  }

  @Test
  @Needs(VERSION_GATE)
  void theGateRefusesBeforeDecoding() throws Exception {
    new SourceDelivery(this).theGateRefusesBeforeDecoding();
  }

  @Test
  @Needs(HEADERS)
  @OnOneBroker
  void aFilteredRecordIsSettled() throws Exception {
    new SourceDelivery(this).aFilteredRecordIsSettled();
  }

  @Test
  @Needs(FAULT_RECOVERY)
  @Order(Order.DEFAULT + 1) // Last, since its worker costs CPU while it is idle.
  @PerClient
  void anOutageIsOneWarningInTheLog() throws Exception {
    new SourceFlow(this).anOutageIsOneWarningInTheLog();
  }

  @Test
  @Needs(WILDCARDS)
  void aNewQueueThatFitsIsReadAndTheOthersGoOn() throws Exception {
    new SourceFlow(this).aNewQueueThatFitsIsReadAndTheOthersGoOn();
  }

  @Test
  @Needs(COMPETING_CONSUMERS)
  void noMoreIsInFlightThanTheSettingAllows() throws Exception {
    new SourceFlow(this).noMoreIsInFlightThanTheSettingAllows();
  }

  @Test
  @Needs(COMPETING_CONSUMERS)
  void whatAStopHandsBackIsThereForOthersBeforeItsLockEnds() throws Exception {
    new SourceFlow(this).whatAStopHandsBackIsThereForOthersBeforeItsLockEnds();
  }

  @Test
  @Needs(COMPETING_CONSUMERS)
  @OnOneBroker
  void aStopWhileKafkaIsSilentAcknowledgesNothingAlthoughErrorsAreTolerated() throws Exception {
    new SourceFlow(this).aStopWhileKafkaIsSilentAcknowledgesNothingAlthoughErrorsAreTolerated();
  }

  @Test
  @Needs(COMPETING_CONSUMERS)
  void nothingIsReceivedWhilePaused() throws Exception {
    new SourceFlow(this).nothingIsReceivedWhilePaused();
  }

  @Test
  void flowControlCostsAMessageOneDeliveryAtMost() throws Exception {
    new SourceQueueRules(this).flowControlCostsAMessageOneDeliveryAtMost();
  }

  @Test
  @Needs(LOCKS)
  void locksLastWhileKafkaTakesLongerThanThey() throws Exception {
    new SourceQueueRules(this).locksLastWhileKafkaTakesLongerThanThey();
  }

  @Test
  void aHeldMessageHoldsUpItsOwnGroupAndNoOther() throws Exception {
    new SourceQueueRules(this).aHeldMessageHoldsUpItsOwnGroupAndNoOther();
  }

  @Test
  void eachGroupKeepsItsOrderOnSixPartitions() throws Exception {
    new SourceQueueRules(this).eachGroupKeepsItsOrderOnSixPartitions();
  }

  @Test
  void aQueueThatCannotKeepThePromiseIsRefused() throws Exception {
    new SourceQueueRules(this).aQueueThatCannotKeepThePromiseIsRefused();
  }

  @Test
  @OnOneBroker
  @Needs({FAULT_RECOVERY, CHAOS})
  void nothingIsLostInChaos() throws Exception {
    FaultScript.run(
        queueKind("chaos", keepsOrderInATakeover(false)),
        false,
        fault -> fault == Fault.CHAOS || (fault == Fault.FREEZE && capabilities().has(TAKEOVER)));
  }

  @Test
  @OnOneBroker
  @Needs(EXACTLY_ONCE)
  void eachMessageIsInKafkaOnceWhateverCrashes() throws Exception {
    FaultScript.run(
        queueKind("crashes", keepsOrderInATakeover(true)),
        true,
        Set.of(Fault.CUT, Fault.KILL)::contains);
  }

  /** With the choice that the deployments do not make. */
  @Test
  @OnOneBroker
  @Needs(EXACTLY_ONCE)
  void restartsGiveTheExactSequence() throws Exception {
    QueueKind kind = queueKind("restarts", keepsOrder());
    FaultScript.run(
        kind.sourcesWith(Map.of("identical.messages", "may-duplicate")), true, Fault::isOrderly);
  }

  private QueueKind queueKind(String name, boolean ordered) {
    QueueKind kind = new QueueKind(name, broker);
    kind.source = Optional.of(this::source);
    kind.numbered = numbersMessages();
    kind.noticesOutages = !missesAnOutageWhileIdle();
    return kind.withoutSinks()
        .createdBy(queue -> createOrderedQueue(broker, queue))
        .ordered(ordered ? QueueKind.Ordering.ALWAYS : QueueKind.Ordering.NEVER)
        .displacing(this::mayBeDisplaced)
        .sourcesWith(ordered())
        .sourcesWith(shortLocks());
  }
}
