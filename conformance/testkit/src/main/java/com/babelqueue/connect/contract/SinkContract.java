package com.babelqueue.connect.contract;

import static com.babelqueue.connect.contract.Capability.CHAOS;
import static com.babelqueue.connect.contract.Capability.DELAYS;
import static com.babelqueue.connect.contract.Capability.FAULT_RECOVERY;
import static com.babelqueue.connect.contract.Capability.HEADERS;
import static com.babelqueue.connect.contract.Capability.MESSAGE_LIMITS;
import static com.babelqueue.connect.contract.Capability.TAKEOVER;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.babelqueue.connect.harness.NativeMessage;
import com.babelqueue.connect.harness.TestBroker;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The promises of every sink (SINK-1 to SINK-5 in docs/development/promises.md), checked on the
 * built plugin jar in a real worker against a real broker. A broker's module subclasses it, names
 * its {@link TestBroker} and lists its {@link #capabilities}.
 *
 * <p>This class is the list of the tests and of what each one needs. The steps are in one scenario
 * class per subject.
 */
@SystemTest
public abstract class SinkContract extends SinkTest {

  @RegisterExtension private final CapabilityCheck check = new CapabilityCheck(this::capabilities);

  /**
   * What this sink has, and why it lacks the rest; called after {@link #startBroker}. By default it
   * follows from the other methods of this class and from the broker.
   */
  protected Capabilities capabilities() {
    return Capabilities.of(FAULT_RECOVERY, CHAOS, TAKEOVER)
        .withIf(broker().carriesHeaders(), HEADERS, "messages have no headers")
        .withIf(honoursDelays(), DELAYS, "the broker cannot delay a message")
        .withIf(untakable() != null, MESSAGE_LIMITS, "the broker accepts every record");
  }

  /** Whether the default {@link #capabilities} include {@link Capability#DELAYS}. */
  protected boolean honoursDelays() {
    return false;
  }

  /** A record that this broker can never take from the sink under test; null when there is none. */
  protected Untakable untakable() {
    return null;
  }

  /** What this sink needs beside {@code null.values=send}; nothing by default. */
  protected Map<String, String> forTombstones() {
    return Map.of();
  }

  /** Creates a queue on which this sink would lose or repeat messages, or get none through. */
  protected abstract UnfitQueue createUnfitQueue(TestBroker at, String name) throws Exception;

  /** Passes one ordinary message through a sink of its own, for a broker's own tests. */
  protected final NativeMessage deliverRaw(String name, String body, Map<String, String> headers)
      throws Exception {
    create(name);
    Map<String, String> settings = settings(name, broker().address());
    settings.put("message.format", "raw");
    stage().feed(name, null, body, headers);
    rest().put(name, settings);
    stage().awaitCommitted(name, name, 1);
    rest().delete(name);
    return take(name, 1).getFirst();
  }

  @Test
  void aRecordArrivesAsItIs() throws Exception {
    new SinkDelivery(this).aRecordArrivesAsItIs();
  }

  /** A group for each record, and busy groups, with the group as the key on six partitions. */
  @ParameterizedTest
  @ValueSource(ints = {2_000, 50})
  void manyGroupsArriveEachInItsOrder(int groups) throws Exception {
    new SinkDelivery(this).manyGroupsArriveEachInItsOrder(groups);
  }

  @Test
  @Needs(HEADERS)
  void headersTravelAndContractHeadersOfKafkaDoNot() throws Exception {
    new SinkDelivery(this).headersTravelAndContractHeadersOfKafkaDoNot();
  }

  @Test
  @Needs(HEADERS)
  void bookkeepingOfBrokersIsNotCopiedOntoTheMessage() throws Exception {
    new SinkDelivery(this).bookkeepingOfBrokersIsNotCopiedOntoTheMessage();
  }

  @Test
  @OnOneBroker
  void attemptsOfTheHeaderGoIntoTheBody() throws Exception {
    new SinkDelivery(this).attemptsOfTheHeaderGoIntoTheBody();
  }

  @Test
  @Needs(MESSAGE_LIMITS)
  void aRecordTheBrokerNeverTakesDoesNotHoldUpTheOthers() throws Exception {
    new SinkDelivery(this).aRecordTheBrokerNeverTakesDoesNotHoldUpTheOthers();
  }

  @Test
  @OnOneBroker
  void poisonAndWhatTheGateRefusesBecomeDeadLetters() throws Exception {
    new SinkDelivery(this).poisonAndWhatTheGateRefusesBecomeDeadLetters();
  }

  @Test
  @OnOneBroker
  void stopsAtATombstoneUntilToldToSkipIt() throws Exception {
    new SinkDelivery(this).stopsAtATombstoneUntilToldToSkipIt();
  }

  @Test
  void aTombstoneIsSentWithItsKeyOnRequest() throws Exception {
    new SinkDelivery(this).aTombstoneIsSentWithItsKeyOnRequest();
  }

  @Test
  @Needs(DELAYS)
  void aDelayIsKept() throws Exception {
    new SinkDelivery(this).aDelayIsKept();
  }

  @Test
  void aDelayThatCannotBeKeptIsRefused() throws Exception {
    assumeFalse(capabilities().has(DELAYS), "applies to sinks without DELAYS");
    new SinkDelivery(this).aDelayThatCannotBeKeptIsRefused();
  }

  @Test
  void oddRecordsAreAccountedForAndDisturbNobody() throws Exception {
    new SinkOddities(this).oddRecordsAreAccountedForAndDisturbNobody();
  }

  @Test
  @OnOneBroker
  void aDeadLetterThatConnectsProducerRefusesIsNoLostRecord() throws Exception {
    new SinkOddities(this).aDeadLetterThatConnectsProducerRefusesIsNoLostRecord();
  }

  @Test
  void aQueueThatCannotKeepThePromiseIsRefused() throws Exception {
    new SinkOddities(this).aQueueThatCannotKeepThePromiseIsRefused();
  }

  @Test
  @OnOneBroker
  void theTopicInATemplateIsTheOneAfterTransforms() throws Exception {
    new SinkOddities(this).theTopicInATemplateIsTheOneAfterTransforms();
  }

  @Test
  void aRecordReachesOnlyWhatTheSettingsName() throws Exception {
    new SinkOddities(this).aRecordReachesOnlyWhatTheSettingsName();
  }

  @Test
  @Needs(FAULT_RECOVERY)
  @PerClient
  void anOutageIsOneWarningInTheLog() throws Exception {
    new SinkFaults(this).anOutageIsOneWarningInTheLog();
  }

  @Test
  @Needs(FAULT_RECOVERY)
  @PerClient
  void anOutageThatLetsTheTaskConnectReordersAndBlamesNothing() throws Exception {
    new SinkFaults(this).anOutageThatLetsTheTaskConnectReordersAndBlamesNothing();
  }

  @Test
  void noMoreIsInFlightThanTheSettingAllows() throws Exception {
    new SinkFaults(this).noMoreIsInFlightThanTheSettingAllows();
  }

  @Test
  @Needs(CHAOS)
  @OnOneBroker
  void nothingIsLostInChaos() throws Exception {
    QueueKind kind = new QueueKind("chaos", broker()).withoutSources();
    kind.sink = Optional.of(this::sink);
    kind.sinkKeepsOrder = keepsOrder();
    FaultScript.run(
        kind,
        false,
        fault ->
            fault == Fault.HALF_OPEN
                || fault == Fault.CHAOS
                || (fault == Fault.FREEZE && capabilities().has(TAKEOVER)));
  }

  /**
   * A record that the broker can never take.
   *
   * @param body an acceptable envelope
   * @param headers the record's headers as text
   * @param reason the reason's code, as the sender gives it
   */
  public record Untakable(String body, Map<String, String> headers, String reason) {
    /** An envelope that is larger than a message may be. */
    public static Untakable largerThan(int bytes) {
      return new Untakable(Envelopes.of(0).replace("ğ", "x".repeat(bytes)), Map.of(), "too_large");
    }
  }
}
