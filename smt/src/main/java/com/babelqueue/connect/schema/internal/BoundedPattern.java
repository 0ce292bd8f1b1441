package com.babelqueue.connect.schema.internal;

import com.babelqueue.connect.schema.internal.EcmaSyntax.Form;
import com.networknt.schema.SchemaException;
import com.networknt.schema.regex.RegularExpression;

/**
 * A schema's regular expression. Java's engine is the faster one, and matches it with a limit on
 * the characters that it reads. Where that engine backtracks too much or overflows the stack, RE2/J
 * decides in linear time. All {@link Form forms} give the same verdicts. Not thread-safe.
 */
final class BoundedPattern implements RegularExpression {
  /** About a tenth of a second. Without it, a short hostile text could use the whole budget. */
  private static final long MAX_READS = 10_000_000;

  /** The same where RE2/J can take over. */
  private static final long MAX_READS_BEFORE_LINEAR = 1_000;

  /** The further reads allowed for each pair of a character in the text and one in the pattern. */
  private static final long READS_PER_PAIR = 4;

  /** With a shorter text, an overflow is due to the nesting of the value, not to the pattern. */
  private static final int MIN_OVERFLOW_LENGTH = 200;

  /** How many character reads take about as long as creating a matcher. */
  private static final int READS_PER_MATCHER = 20;

  private final CompiledPattern forms;
  private final ValidationBudget budget;

  /** Just under the shortest text that overflowed the stack, which is slow to repeat. */
  private int overflowLength = Integer.MAX_VALUE;

  BoundedPattern(CompiledPattern forms, ValidationBudget budget) {
    this.forms = forms;
    this.budget = budget;
  }

  /**
   * Whether the pattern matches any part of the text.
   *
   * @throws RuntimeException if matching exceeds the budget or the limit of character reads
   */
  @Override
  public boolean matches(String text) {
    com.google.re2j.Pattern linear = forms.linear;
    long readsPerCharacter = READS_PER_PAIR * (forms.regex.length() + 1);
    long linearReads = (text.length() + 1L) * forms.linearSize();
    long spareReads = (budget.readsLeft() - linearReads) / 4;
    if (linear == null || spareReads <= 0) {
      return backtrack(text, MAX_READS + readsPerCharacter * text.length());
    }
    try {
      return backtrack(
          text, Math.min(spareReads, MAX_READS_BEFORE_LINEAR + readsPerCharacter * text.length()));
    } catch (TooManyReads | StackOverflowError e) {
      budget.read(linearReads);
      return linear.matcher(text).find();
    }
  }

  private boolean backtrack(String text, long maxReads) {
    if (text.length() < overflowLength) {
      try {
        return find(text, Form.FAST, maxReads);
      } catch (UnlikeEcma e) {
        // The text is matched again below.
      } catch (StackOverflowError e) {
        overflowLength = Math.max(text.length() / 10 * 9, MIN_OVERFLOW_LENGTH);
      }
    }
    return find(text, Form.GENERAL, maxReads);
  }

  private boolean find(String text, Form form, long maxReads) {
    CountingText counting = new CountingText(text, form, Math.min(budget.readsLeft(), maxReads));
    try {
      return (form == Form.FAST ? forms.fast : forms.general).matcher(counting).find();
    } finally {
      budget.read(READS_PER_MATCHER + counting.reads);
    }
  }

  /** The validator would log any other type of exception, with member names from the payload. */
  private static final class TooManyReads extends SchemaException {
    private static final long serialVersionUID = 1L;

    TooManyReads() {
      super("The pattern takes too long");
    }
  }

  /** Signals that the fast form has read a character without a stand-in. */
  private static final class UnlikeEcma extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UnlikeEcma() {
      super(null, null, false, false);
    }
  }

  /** A text that counts its character reads. */
  private final class CountingText implements CharSequence {
    private final String text;
    private final Form form;
    private final long maxReads;
    private long reads;

    CountingText(String text, Form form, long maxReads) {
      this.text = text;
      this.form = form;
      this.maxReads = maxReads;
    }

    @Override
    public char charAt(int index) {
      if (++reads > maxReads) {
        throw new TooManyReads();
      }
      char c = text.charAt(index);
      if (c < 0x80 || form != Form.FAST) {
        return c;
      }
      int standIn = forms.standIns.of(c);
      if (standIn == StandIns.NONE) {
        throw new UnlikeEcma();
      }
      return (char) standIn;
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public CharSequence subSequence(int from, int to) {
      return text.substring(from, to);
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
