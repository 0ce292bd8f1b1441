package com.babelqueue.connect.broker.artemis;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** The same bodies in every run: text of many lengths and alphabets, and text with a flaw. */
public final class TextSamples {
  private static final int[] CHARACTERS = {
    0, 'a', 0x7f, 0x80, 0xe9, 0x7ff, 0x800, 0xd7ff, 0xe000, 0xfeff, 0xfffd, 0xffff, 0x10000,
    0x1f600, 0x10ffff
  };

  /** Stray bytes, characters cut short, overlong forms, surrogates, and beyond Unicode. */
  private static final List<String> FLAWS =
      List.of(
          "80",
          "ff",
          "c3",
          "e298",
          "f09f98",
          "c080",
          "e08080",
          "f0808080",
          "eda080",
          "eda0bdedb880",
          "f4908080");

  private TextSamples() {}

  /** Has each length up to beyond the client's first buffer of 1 KiB. */
  public static List<byte[]> all() {
    Random random = new Random(113);
    List<byte[]> samples = new ArrayList<>();
    IntStream.concat(IntStream.rangeClosed(0, 1_100), IntStream.of(20_000, 65_535, 65_536, 200_000))
        .forEach(length -> {
          samples.add(text(random, length, 3));
          samples.add(text(random, length, CHARACTERS.length));
          samples.add(flawed(random, length));
        });
    for (int ascii = 508; ascii <= 513; ascii++) {
      // A surrogate pair across the end of a buffer of characters.
      samples.add(("a".repeat(ascii) + "😀").getBytes(UTF_8));
    }
    return samples;
  }

  private static byte[] text(Random random, int length, int alphabet) {
    ByteBuffer text = ByteBuffer.allocate(length);
    while (text.hasRemaining()) {
      byte[] next = Character.toString(CHARACTERS[random.nextInt(alphabet)]).getBytes(UTF_8);
      if (next.length <= text.remaining()) {
        text.put(next);
      }
    }
    return text.array();
  }

  private static byte[] flawed(Random random, int length) {
    byte[] flaw = HexFormat.of().parseHex(FLAWS.get(random.nextInt(FLAWS.size())));
    int after = random.nextBoolean() ? 0 : random.nextInt(length + 1);
    return ByteBuffer.allocate(length + flaw.length)
        .put(text(random, length - after, CHARACTERS.length))
        .put(flaw)
        .put(text(random, after, CHARACTERS.length))
        .array();
  }
}
