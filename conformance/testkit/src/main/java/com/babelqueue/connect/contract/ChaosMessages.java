package com.babelqueue.connect.contract;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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

  private final Set<String> odd = new HashSet<>();

  /** How many bytes the large ones have more than the others, by number. */
  private final Map<Integer, Integer> padding = new HashMap<>();

  private final Arrivals arrivals;
  private final Random random;
  private final int largest;

  /** Makes messages of at most about so many bytes. */
  ChaosMessages(Arrivals arrivals, Random random, int largest) {
    this.arrivals = arrivals;
    this.random = random;
    this.largest = largest;
  }

  /** Some hundred small messages, every third time with a run of large ones among them. */
  List<List<String>> next() {
    return next(random.nextInt(3) == 0 ? 10 + random.nextInt(50) : 0);
  }

  /**
   * Small messages, so many large ones, and small ones again: a prefetch that was sized by the
   * first is too large for the run.
   *
   * @return batches that every broker takes in one call
   */
  List<List<String>> next(int large) {
    List<List<String>> batches = new ArrayList<>();
    batches.add(small());
    for (int i = 0; i < large; i++) {
      int number = arrivals.next();
      padding.put(number, largest / 4 + random.nextInt(3 * largest / 4));
      batches.add(List.of(body(number)));
    }
    batches.add(small());
    return batches;
  }

  private List<String> small() {
    List<String> bodies = new ArrayList<>();
    for (int left = 100 + random.nextInt(500); left > 0; left--) {
      if (random.nextInt(50) == 0) {
        String body =
            ODD.get(random.nextInt(ODD.size())).replace("#", Integer.toString(1_000 + odd.size()));
        odd.add(body);
        bodies.add(body);
      } else {
        bodies.add(body(arrivals.next()));
      }
    }
    return bodies;
  }

  /** The envelope with this number. */
  String body(int number) {
    return Envelopes.of(number).replace("☕", "☕" + "x".repeat(padding.getOrDefault(number, 0)));
  }

  /** Those that are no envelopes. */
  Set<String> odd() {
    return odd;
  }

  @Override
  public String toString() {
    return padding.size() + " large and " + odd.size() + " malformed";
  }
}
