package com.babelqueue.connect.transforms;

import com.networknt.schema.regex.RegularExpression;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * A schema's regular expression with a limit on its work, since backtracking can take exponential
 * time. Thread-safe.
 */
final class BoundedPattern implements RegularExpression {
  private static final long BASE_READS = 1_000_000;
  private static final long READS_PER_CHARACTER = 100;

  private final Pattern pattern;

  BoundedPattern(String regex) {
    pattern = Pattern.compile(regex);
  }

  /**
   * Whether the pattern matches any part of the text.
   *
   * @throws IllegalStateException if matching exceeds the limit of character reads
   */
  @Override
  public boolean matches(String text) {
    return pattern.matcher(new CountingText(text, 0, text.length(), new AtomicLong())).find();
  }

  /** A text that counts its character reads, including those of its subsequences. */
  private record CountingText(String text, int start, int end, AtomicLong count)
      implements CharSequence {
    @Override
    public char charAt(int index) {
      if (count.incrementAndGet() > BASE_READS + READS_PER_CHARACTER * text.length()) {
        throw new IllegalStateException("The pattern takes too long");
      }
      return text.charAt(start + index);
    }

    @Override
    public int length() {
      return end - start;
    }

    @Override
    public CharSequence subSequence(int from, int to) {
      return new CountingText(text, start + from, start + to, count);
    }

    @Override
    public String toString() {
      return text.substring(start, end);
    }
  }
}
