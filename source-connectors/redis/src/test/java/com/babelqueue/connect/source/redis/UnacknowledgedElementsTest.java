package com.babelqueue.connect.source.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.source.Delivery;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UnacknowledgedElementsTest {
  private final UnacknowledgedElements unacknowledged = new UnacknowledgedElements();

  @Test
  void whatNobodyHoldsIsStrayInItsOrder() {
    List<Delivery> held = deliveries("b", "d");
    unacknowledged.take(held);

    UnacknowledgedElements.Findings findings =
        unacknowledged.compare(elements("a", "b", "c", "d", "e"), 0);

    assertThat(texts(findings.strays())).containsExactly("a", "c", "e");
    assertThat(findings.settled()).isEmpty();
  }

  @Test
  void whatIsDoneButStillThereIsToBeRemoved() {
    List<Delivery> held = deliveries("a", "b", "c");
    unacknowledged.take(held);
    unacknowledged.settling(held.subList(0, 2));
    unacknowledged.settled(held.subList(0, 1));

    UnacknowledgedElements.Findings findings = unacknowledged.compare(elements("b", "c"), 0);

    assertThat(removed(findings.settled())).containsExactly("b");
    assertThat(findings.strays()).isEmpty();
  }

  @Test
  void equalElementsAreCounted() {
    List<Delivery> held = deliveries("x", "x", "x");
    unacknowledged.take(held);
    unacknowledged.settling(held.subList(0, 1));

    UnacknowledgedElements.Findings findings =
        unacknowledged.compare(elements("x", "x", "x", "x"), 0);

    assertThat(removed(findings.settled())).as("one is done").containsExactly("x");
    assertThat(texts(findings.strays())).as("one is unknown").containsExactly("x");
  }

  @Test
  void whatWasLetGoAndIsStillThereIsStray() {
    List<Delivery> held = deliveries("a");
    unacknowledged.take(held);
    unacknowledged.letGo(held);

    assertThat(unacknowledged.isEmpty()).isTrue();
    assertThat(texts(unacknowledged.compare(elements("a"), 0).strays())).containsExactly("a");
  }

  @Test
  void whatIsInDoubtStaysSoUntilItIsSeenTo() {
    List<Delivery> held = deliveries("a");
    unacknowledged.take(held);
    unacknowledged.settling(held);

    assertThat(removed(unacknowledged.compare(elements("a"), 0).settled())).containsExactly("a");
    assertThat(removed(unacknowledged.compare(elements("a"), 0).settled())).containsExactly("a");
    unacknowledged.nothingInDoubt();
    assertThat(unacknowledged.isEmpty()).isTrue();
  }

  @Test
  void whatIsSettledInOrderIsLookedForFromTheHead() {
    List<Delivery> held = deliveries("a", "b", "c", "d");
    unacknowledged.take(held);

    assertThat(ends(unacknowledged.settling(held)))
        .containsExactly("a head", "b head", "c head", "d head");
  }

  @Test
  void whatIsSettledBehindOthersThatStayIsLookedForFromTheTail() {
    List<Delivery> stuck = deliveries("s", "t", "u");
    unacknowledged.take(stuck);
    for (int round = 0; round < 3; round++) {
      List<Delivery> held = deliveries("a", "b");
      unacknowledged.take(held);

      assertThat(ends(unacknowledged.settling(held))).containsExactly("a tail", "b tail");
    }
    assertThat(ends(unacknowledged.settling(stuck))).containsExactly("s head", "t head", "u head");
  }

  private static List<String> ends(List<UnacknowledgedElements.Removal> removals) {
    return removals.stream()
        .map(r -> new String(r.element(), UTF_8) + (r.isFromTail() ? " tail" : " head"))
        .toList();
  }

  private static List<String> removed(List<UnacknowledgedElements.Removal> removals) {
    return texts(removals.stream().map(UnacknowledgedElements.Removal::element).toList());
  }

  private static List<Delivery> deliveries(String... texts) {
    return elements(texts).stream()
        .map(element -> Delivery.read("queue", element, 0, reading -> reading.body(element)))
        .toList();
  }

  private static List<byte[]> elements(String... texts) {
    return Stream.of(texts).map(text -> text.getBytes(UTF_8)).toList();
  }

  private static List<String> texts(List<byte[]> elements) {
    return elements.stream().map(element -> new String(element, UTF_8)).toList();
  }
}
