package com.babelqueue.connect.transforms;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/**
 * Matches a regular expression without backtracking or recursion, by following all its paths at
 * once (a Thompson NFA). Java's matcher still tests each character, class, anchor and lookaround,
 * so these mean the same as in {@link java.util.regex.Pattern}. Not thread-safe.
 */
final class PatternAutomaton {
  /** How many character reads take about as long as the visit of a state. */
  private static final int READS_PER_STATE = 3;

  /** A test that leads to the next state, a fork to two states, or the end of a match. */
  static final class State {
    /** Matches one code point or the empty text; null in a fork and at the end. */
    @Nullable Matcher test;

    /** Null at the end of a match. */
    @Nullable State next;

    @Nullable State alternative;
    private long lastRound;
  }

  private final State start;
  private final Collection<Matcher> tests;

  /** Numbers the positions of all texts, so that a state is visited once per position. */
  private long round;

  PatternAutomaton(State start, Collection<Matcher> tests) {
    this.start = start;
    this.tests = tests;
  }

  /** Whether the expression matches any part of the text. */
  boolean matches(CharSequence text, ValidationBudget budget) {
    tests.forEach(test -> test.reset(text));
    try {
      return search(text, budget);
    } finally {
      tests.forEach(test -> test.reset(""));
    }
  }

  private boolean search(CharSequence text, ValidationBudget budget) {
    Deque<State> current = new ArrayDeque<>();
    for (int at = 0; ; at = Character.offsetByCodePoints(text, at, 1)) {
      Deque<State> following = new ArrayDeque<>();
      round++;
      for (State state = start; state != null; state = current.poll()) {
        if (state.lastRound == round) {
          continue;
        }
        state.lastRound = round;
        budget.read(READS_PER_STATE);
        if (state.next == null) {
          return true;
        }
        if (state.alternative != null) {
          current.add(state.next);
          current.add(state.alternative);
        } else if (state.test != null && state.test.region(at, text.length()).lookingAt()) {
          (state.test.end() == at ? current : following).add(state.next);
        }
      }
      if (at == text.length()) {
        return false;
      }
      current = following;
    }
  }
}
