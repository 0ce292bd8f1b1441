package com.babelqueue.connect.contract;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Numbers the messages of a test and keeps count of how they arrived. One test thread. */
final class Arrivals {
  /** In the order of their first arrival. */
  private final Set<Integer> firsts = new LinkedHashSet<>();

  private final List<Integer> duplicates = new ArrayList<>();

  /** Those that their broker is known to have put behind later ones. */
  private final Set<Integer> displaced = new HashSet<>();

  private int sent;

  /** The number of the next message, which is expected from now on. */
  int next() {
    return sent++;
  }

  void add(int number) {
    if (!firsts.add(number)) {
      duplicates.add(number);
    }
  }

  /** The broker has put this message behind later ones, which no client can prevent. */
  void displaced(int number) {
    displaced.add(number);
  }

  int sent() {
    return sent;
  }

  /** How many different ones have arrived. */
  int distinct() {
    return firsts.size();
  }

  int duplicates() {
    return duplicates.size();
  }

  /** Whether all below this number have arrived. */
  boolean hasAllBelow(int number) {
    return IntStream.range(0, number).allMatch(firsts::contains);
  }

  /** None is missing, and where order is promised none first came after a later one. */
  void assertAtLeastOnce(boolean ordered) {
    assertThat(missing()).as("lost messages").isEmpty();
    if (ordered) {
      assertThat(overtaken()).as("messages that first came after later ones").isEmpty();
    }
  }

  /** The same without duplicates. */
  void assertExactlyOnce(boolean ordered) {
    assertThat(ranges(duplicates)).as("duplicates").isEmpty();
    assertAtLeastOnce(ordered);
  }

  private List<String> missing() {
    return ranges(IntStream.range(0, sent).filter(n -> !firsts.contains(n)).boxed().toList());
  }

  private List<String> overtaken() {
    List<Integer> overtaken = new ArrayList<>();
    int last = -1;
    for (int number : firsts) {
      if (number < last && !displaced.contains(number)) {
        overtaken.add(number);
      }
      last = Math.max(last, number);
    }
    return ranges(overtaken);
  }

  /** Writes 3, 4, 5, 9 as 3-5, 9. */
  private static List<String> ranges(List<Integer> numbers) {
    List<String> ranges = new ArrayList<>();
    int from = 0;
    for (int to = 0; to < numbers.size(); to++) {
      if (to + 1 == numbers.size() || numbers.get(to + 1) != numbers.get(to) + 1) {
        ranges.add(numbers.get(from) + (from == to ? "" : "-" + numbers.get(to)));
        from = to + 1;
      }
    }
    return ranges;
  }

  @Override
  public String toString() {
    return sent + " sent, " + duplicates() + " duplicates, missing " + missing();
  }
}
