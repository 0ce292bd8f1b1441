package com.babelqueue.connect.sink;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.contract.SendProbe;
import com.babelqueue.connect.contract.SendProbe.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A message is named by its destination, group and number: qa1 is the first of group a to q. */
class GroupedSendsTest {

  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final GroupedSends<Labelled> sends = new GroupedSends<>();
  private final Map<String, OutboundMessage> messages = new HashMap<>();
  private final Map<String, SendProbe> attempts = new HashMap<>();

  @Test
  void allowsOneBatchOfAGroupAtATime() {
    add("qa1", "qb1", "qa2");
    GroupedSends<Labelled>.Group first = sends.claim(_ -> 10);
    assertThat(first.remove().label()).isEqualTo("qa1");
    add("qa3");

    assertThat(sendAll()).containsExactly("qb1");
    first.release();
    assertThat(sendAll()).containsExactly("qa2", "qa3");
    assertThat(sends.isIdle("q")).isTrue();
  }

  @Test
  void aPauseReturnsWhatWaitsAndNothingOvertakesIt() throws InterruptedException {
    add("qa1", "qa2", "qb1");
    GroupedSends<Labelled>.Group inFlight = sends.claim(_ -> 10);
    inFlight.remove();

    sends.returnUnsent();
    inFlight.release();
    assertThat(sendAll()).isEmpty();
    assertThat(attempts.get("qa1").isDone()).isFalse();

    add("qa3");
    assertThat(kinds("qa2", "qb1", "qa3")).containsOnly(Kind.RETRY);
    add("qa2", "qb1", "qa3");
    assertThat(sendAll()).containsExactly("qa2", "qb1", "qa3");
  }

  @Test
  void aPauseWithNothingWaitingHoldsUpNothing() {
    add("qa1");
    GroupedSends<Labelled>.Group inFlight = sends.claim(_ -> 10);
    inFlight.remove();

    sends.returnUnsent();
    inFlight.release();
    add("qa2");

    assertThat(sendAll()).containsExactly("qa2");
  }

  @Test
  void givesDestinationsAndTheirGroupsTurns() {
    add("qa1", "qa2", "qb1", "ra1", "ra2");

    assertThat(sendAll()).containsExactly("qa1", "ra1", "qb1", "ra2", "qa2");
  }

  @Test
  void sendsWhatWasPutBackFirst() {
    add("qa1", "qa2", "qa3");
    GroupedSends<Labelled>.Group group = sends.claim(_ -> 10);

    group.putBack(List.of(group.remove(), group.remove()));
    group.release();

    assertThat(sends.batches(2, 10, _ -> 10)).isEqualTo(2);
    assertThat(sendAll()).containsExactly("qa1", "qa2", "qa3");
  }

  @Test
  void returnsWhatFollowsAFailureInItsGroupOnly() throws Exception {
    add("qa1", "qa2", "qb1");

    failNext();
    add("qa3", "qb2");

    assertThat(kinds("qa1", "qa2", "qa3")).containsExactly(Kind.REFUSED, Kind.RETRY, Kind.RETRY);
    assertThat(sendAll()).containsExactly("qb1", "qb2");
  }

  @Test
  void returnsAllGroupsOfAFailedDestination() throws Exception {
    add("qa1", "qa2", "qb1", "ra1");
    GroupedSends<Labelled>.Group group = sends.claim(_ -> 10);

    sends.failDestination("q", List.of(group.remove()), send -> send.refused("full", ""), "busy");
    assertThat(sends.isIdle("q")).as("a group is still claimed").isFalse();
    group.release();
    add("qc1", "ra2");

    assertThat(kinds("qa1", "qa2", "qb1", "qc1"))
        .containsExactly(Kind.REFUSED, Kind.RETRY, Kind.RETRY, Kind.RETRY);
    assertThat(sendAll()).containsExactly("ra1", "ra2");
    assertThat(sends.isIdle("q")).isTrue();
  }

  @Test
  void acceptsTheResendAtOnce() {
    add("qa1", "qa2");

    failNext();
    add("qa1", "qa2", "qa3");

    assertThat(sendAll()).containsExactly("qa1", "qa2", "qa3");
  }

  @Test
  void keepsAGroupBehindItsFencedMessageWhenAnotherGroupLiftsTheFence() throws Exception {
    add("qa1", "qb1", "qa2");
    GroupedSends<Labelled>.Group first = sends.claim(_ -> 10);
    GroupedSends<Labelled>.Group second = sends.claim(_ -> 10);
    List<Labelled> failingLater = List.of(second.remove());
    sends.failDestination("q", List.of(first.remove()), send -> send.retry("busy"), "busy");
    first.release();
    add("ra1");
    sends.failDestination("q", failingLater, send -> send.retry("busy"), "busy");
    second.release();

    add("qa1", "qb1", "qa2");

    assertThat(sendAll()).containsExactly("ra1", "qb1");
    assertThat(kinds("qa1", "qa2")).containsExactly(Kind.RETRY, Kind.RETRY);
  }

  /** The failed message never comes again if its partition was revoked. */
  @Test
  void fencesOnlyOneCall() {
    add("qa1");

    failNext();
    add("qa2");
    add("qa3");

    assertThat(sendAll()).containsExactly("qa3");
  }

  /** Otherwise a call could use up the fence before the engine can know of the failure. */
  @Test
  void blocksTheEngineUntilAFailureIsReported() throws Exception {
    add("qa1");
    Labelled failed = sends.claim(_ -> 10).remove();
    Thread engine = new Thread(() -> add("qa2"));
    List<Thread.State> whileReporting = new ArrayList<>();

    sends.failGroup(
        failed,
        () -> {
          engine.start();
          long deadline = System.nanoTime() + LIMIT.toNanos();
          while (engine.getState() == Thread.State.RUNNABLE && System.nanoTime() - deadline < 0) {
            Thread.onSpinWait();
          }
          whileReporting.add(engine.getState());
        });
    engine.join(LIMIT.toMillis());

    assertThat(whileReporting).containsExactly(Thread.State.BLOCKED);
    assertThat(kinds("qa2")).containsExactly(Kind.RETRY);
  }

  private void add(String... labels) {
    sends.add(Stream.of(labels).map(this::attempt).toList());
  }

  private Labelled attempt(String label) {
    OutboundMessage message =
        messages.computeIfAbsent(label, key -> OutboundMessage.to("any", new byte[0], key).build());
    attempts.put(label, SendProbe.of(message));
    return new Labelled(label, attempts.get(label), label.substring(0, 1), label.charAt(1));
  }

  private void failNext() {
    GroupedSends<Labelled>.Group group = sends.claim(_ -> 10);
    Labelled failed = group.remove();
    sends.failGroup(failed, () -> failed.send().refused("full", ""));
    group.release();
  }

  /** In batches of one. */
  private List<String> sendAll() {
    List<String> sent = new ArrayList<>();
    for (var group = sends.claim(_ -> 10); group != null; group = sends.claim(_ -> 10)) {
      sent.add(group.remove().label());
      group.release();
    }
    return sent;
  }

  private List<Kind> kinds(String... labels) throws InterruptedException {
    List<Kind> kinds = new ArrayList<>();
    for (String label : labels) {
      kinds.add(attempts.get(label).outcome(Duration.ZERO).kind());
    }
    return kinds;
  }

  private record Labelled(String label, Send send, String destination, Object group)
      implements GroupedSends.Entry {}
}
