package com.babelqueue.connect.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** What must arrive in one topic or queue during one fault, and what has. One test thread. */
final class Ledger {
  private static final int LONGEST = 1_000;

  final String name;

  /** Whether no two messages are equal. */
  final boolean unique;

  private final List<String> expected = new ArrayList<>();
  private final List<String> arrived = new ArrayList<>();
  private final Map<String, Integer> missing = new HashMap<>();
  private final Set<String> displaced = new HashSet<>();

  /** The bodies of earlier faults, any of which can come again. */
  private final Set<String> earlier = new HashSet<>();

  Ledger(String name, boolean unique) {
    this.name = name;
    this.unique = unique;
  }

  void expect(List<String> bodies) {
    for (String body : bodies) {
      String entry = entry(body);
      expected.add(entry);
      missing.merge(entry, 1, Integer::sum);
    }
  }

  /**
   * Notes an arrival.
   *
   * @param outOfPlace whether the broker itself may have put it behind later ones
   */
  void add(String body, boolean outOfPlace) {
    String entry = entry(body);
    arrived.add(entry);
    missing.computeIfPresent(entry, (same, count) -> count == 1 ? null : count - 1);
    if (outOfPlace) {
      displaced.add(entry);
    }
  }

  /** Large bodies are too long to be kept or printed, so a digest stands for their end. */
  private static String entry(String body) {
    return body.length() <= LONGEST
        ? body
        : body.substring(0, 150) + UUID.nameUUIDFromBytes(body.getBytes(UTF_8));
  }

  int expected() {
    return expected.size();
  }

  int arrived() {
    return arrived.size();
  }

  int missing() {
    return missing.values().stream().mapToInt(Integer::intValue).sum();
  }

  int duplicates() {
    return arrived() + missing() - expected();
  }

  /** Takes the messages of earlier faults that came again off the count. */
  void forgetRepeatsOfEarlierFaults() {
    Set<String> current = new HashSet<>(expected);
    arrived.removeIf(body -> earlier.contains(body) && !current.contains(body));
  }

  /** Nothing is lost or changed; and if asked, nothing is overtaken or duplicated. */
  void check(boolean ordered, boolean exact) {
    int duplicates = duplicates();
    forgetRepeatsOfEarlierFaults();
    try {
      // Among equal messages nobody can tell where a displaced one belongs.
      OrdinaryTraffic.assertNoLoss(expected, arrived, ordered && displaced.isEmpty());
      if (ordered && unique) {
        // Stricter: a later duplicate does not make up for a first copy that came too early.
        OrdinaryTraffic.assertNoLoss(firstsInPlace(expected), firstsInPlace(arrived), true);
      }
      if (exact) {
        assertThat(duplicates).as("duplicates").isZero();
      }
    } catch (AssertionError e) {
      List<Integer> places = arrived.stream().limit(LONGEST).map(expected::indexOf).toList();
      throw new AssertionError(name + ": " + e.getMessage() + "\narrived as " + places, e);
    }
  }

  private List<String> firstsInPlace(List<String> bodies) {
    return bodies.stream().distinct().filter(body -> !displaced.contains(body)).toList();
  }

  void beginNextFault() {
    earlier.addAll(expected);
    expected.clear();
    arrived.clear();
    missing.clear();
    displaced.clear();
  }

  @Override
  public String toString() {
    return name + " lacks " + missing() + " of " + expected();
  }
}
