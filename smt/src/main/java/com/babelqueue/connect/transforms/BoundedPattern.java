package com.babelqueue.connect.transforms;

import com.networknt.schema.regex.RegularExpression;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A schema's regular expression with a limit on its work. Java's matcher is tried first, since it
 * is fastest for ordinary text. But its backtracking can take exponential time, and each repetition
 * of a group takes stack space, so a {@link PatternAutomaton} takes over in those cases. Not
 * thread-safe.
 */
final class BoundedPattern implements RegularExpression {
  /** The characters that Java's matcher may read before the automaton takes over. */
  private static final long FIRST_READS = 1_000;

  private static final long FIRST_READS_PER_CHARACTER = 20;

  /** The characters that Java's matcher may read if the pattern has no automaton. */
  private static final long MAX_READS = 1_000_000;

  private static final long MAX_READS_PER_CHARACTER = 100;

  /** With a shorter text, an overflow is due to the nesting of the value, not to the pattern. */
  private static final int MIN_OVERFLOW_LENGTH = 200;

  /** How many character reads take about as long as creating a matcher. */
  private static final int READS_PER_MATCHER = 20;

  private final Pattern pattern;
  private final ValidationBudget budget;
  private final long firstReadsPerCharacter;
  private boolean automatonRequested;
  private @Nullable PatternAutomaton automaton;

  /** Just under the shortest text that overflowed the stack, which is slow to repeat. */
  private int overflowLength = Integer.MAX_VALUE;

  BoundedPattern(String regex, ValidationBudget budget) {
    this.pattern = Pattern.compile(regex);
    this.budget = budget;
    // The automaton is slow for a long pattern or a counted repetition, so Java gets longer.
    this.firstReadsPerCharacter =
        regex.contains("{")
            ? MAX_READS_PER_CHARACTER
            : Math.min(MAX_READS_PER_CHARACTER, FIRST_READS_PER_CHARACTER + 2L * regex.length());
  }

  /**
   * Whether the pattern matches any part of the text.
   *
   * @throws RuntimeException if matching exceeds the budget or the limit of character reads
   */
  @Override
  public boolean matches(String text) {
    budget.read(READS_PER_MATCHER);
    long length = text.length();
    if (length < overflowLength) {
      try {
        return backtrack(
            text, FIRST_READS + firstReadsPerCharacter * (length + pattern.pattern().length()));
      } catch (TooManyReads e) {
        // The text is matched again below.
      } catch (StackOverflowError e) {
        overflowLength = Math.max(text.length() / 10 * 9, MIN_OVERFLOW_LENGTH);
      }
    }
    if (!automatonRequested) {
      automaton = PatternParser.automaton(pattern.pattern());
      automatonRequested = true;
    }
    return automaton == null
        ? backtrack(text, MAX_READS + MAX_READS_PER_CHARACTER * length)
        : automaton.matches(new CountingText(text, Long.MAX_VALUE), budget);
  }

  private boolean backtrack(String text, long maxReads) {
    return pattern.matcher(new CountingText(text, maxReads)).find();
  }

  private static final class TooManyReads extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TooManyReads() {
      super("The pattern takes too long", null, false, false);
    }
  }

  /** A text that counts its character reads. */
  private final class CountingText implements CharSequence {
    private final String text;
    private long readsLeft;

    CountingText(String text, long maxReads) {
      this.text = text;
      this.readsLeft = maxReads;
    }

    @Override
    public char charAt(int index) {
      if (--readsLeft < 0) {
        throw new TooManyReads();
      }
      budget.read(1);
      return text.charAt(index);
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public CharSequence subSequence(int from, int to) {
      budget.read(to - from);
      return text.substring(from, to);
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
