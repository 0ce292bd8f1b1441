package com.babelqueue.connect.contract;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Makes the messages of a {@link Chaos} run, and knows which there were. One test thread. */
final class ChaosMessages {
  /** None can become a record or a message; # stands for a number that tells them apart. */
  private static final List<String> ODD =
      List.of(
          "{\"job\":\"urn:x\",\"odd\":#,",
          "odd ğ #",
          "[#]",
          "{\"odd\":#}",
          "[".repeat(3_000) + "#",
          Envelopes.of(0).replace("-000000000000\"", "-#\"").replace("version\":1", "version\":2"));

  final Set<String> odd = new HashSet<>();

  /** The numbers of envelopes, in the order of their first arrival. */
  final Set<Integer> arrived = new LinkedHashSet<>();

  /** How many envelopes there were. */
  int numbers;

  List<String> next(Random random) {
    List<String> bodies = new ArrayList<>();
    for (int left = 200 + random.nextInt(1_000); left > 0; left--) {
      if (random.nextInt(50) == 0) {
        String body =
            ODD.get(random.nextInt(ODD.size())).replace("#", Integer.toString(1_000 + odd.size()));
        odd.add(body);
        bodies.add(body);
      } else {
        bodies.add(Envelopes.of(numbers++));
      }
    }
    return bodies;
  }

  /** Those that first came after later ones. */
  List<Integer> overtaken() {
    List<Integer> overtaken = new ArrayList<>();
    int last = -1;
    for (int number : arrived) {
      if (number < last) {
        overtaken.add(number);
      }
      last = Math.max(last, number);
    }
    return overtaken;
  }
}
