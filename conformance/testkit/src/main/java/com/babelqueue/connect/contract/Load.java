package com.babelqueue.connect.contract;

import java.util.List;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/**
 * What each queue and topic of a {@link Deployment} is sent at a time.
 *
 * @param large how many more envelopes, in one run amid the others, are large
 * @param envelopesOnly whether to leave out malformed and ordinary messages
 */
record Load(int messages, int large, boolean envelopesOnly) {
  /** The flag counts a queue's messages in a whole script, which loads it about twelve times. */
  static final Load USUAL =
      new Load(Integer.getInteger("exactlyonce.messages", 400) / 12, 0, false);

  /** More than the eight that an exactly-once task samples after its start. */
  static final Load FEW = new Load(10, 0, false);

  /** Bytes; below the limit that some contracts give their sinks to try what is too large. */
  private static final int LARGEST = 90_000;

  /** None can become a record or a message; # stands for a number that tells them apart. */
  private static final List<String> MALFORMED =
      List.of(
          "{\"job\":\"urn:x\",\"odd\":#,",
          "odd ğ #",
          "[#]",
          "{\"odd\":#}",
          "[".repeat(3_000) + "#",
          Envelopes.of(0).replace("-000000000000\"", "-#\"").replace("version\":1", "version\":2"));

  Load withLarge(int count) {
    return new Load(messages, count, envelopesOnly);
  }

  Load ofEnvelopes() {
    return new Load(messages, large, true);
  }

  List<String> envelopes(IntSupplier numbers) {
    return IntStream.generate(numbers).limit(messages).mapToObj(Envelopes::of).toList();
  }

  List<String> largeEnvelopes(IntSupplier numbers) {
    return IntStream.generate(numbers)
        .limit(large)
        .mapToObj(n -> Envelopes.of(n).replace("☕", "☕" + "x".repeat(LARGEST / 4 * (1 + n % 4))))
        .toList();
  }

  List<String> malformed(IntSupplier numbers) {
    return IntStream.generate(numbers)
        .limit(envelopesOnly ? 0 : messages / 15)
        .mapToObj(n -> MALFORMED.get(n % MALFORMED.size()).replace("#", Integer.toString(n)))
        .toList();
  }
}
