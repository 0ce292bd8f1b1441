package com.babelqueue.connect.transforms;

import com.babelqueue.connect.transforms.PatternAutomaton.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link PatternAutomaton} from the groups, alternatives and quantifiers of a regular
 * expression. It has no static state, because a class whose initializer overflows the stack stays
 * unusable, and a validation may be deeply nested when it first needs this class. Used once.
 */
final class PatternParser {
  /** The limit of states and copies, since a quantifier such as {1,500} copies what it repeats. */
  private static final int MAX_SIZE = 500_000;

  /** A character or an escape that matches one code point. */
  private static final String SIMPLE_TEST =
      "(?s)[^\\\\*+?{(\\[]|\\\\(?:[pPx]\\{[^}]*}|[pPc].|x..|u(?![dD][89abAB])...."
          + "|[dDsSwWhHvVtnrfae]|\\P{Alnum})";

  /** A part of the expression. */
  private interface Part {
    /** Creates the part's states, which lead to {@code next}, and returns the first. */
    State before(State next);
  }

  private final String regex;
  private final Map<String, Matcher> tokens = new HashMap<>();
  private final Map<String, Matcher> tests = new HashMap<>();
  private final String flags;
  private int position;
  private int size;

  /** The number of anchors and lookarounds parsed so far. */
  private int assertions;

  private PatternParser(String regex) {
    this.regex = regex;
    Matcher leadingFlags = take("\\(\\?[ims]+\\)");
    this.flags = leadingFlags == null ? "" : leadingFlags.group();
  }

  /**
   * Returns the automaton of a valid expression. Returns null if it is too large, or has a
   * backreference or syntax that only Java knows, such as a possessive quantifier.
   */
  static @Nullable PatternAutomaton automaton(String regex) {
    try {
      PatternParser parser = new PatternParser(regex);
      return new PatternAutomaton(parser.alternatives().before(new State()), parser.tests.values());
    } catch (UnsupportedOperationException e) {
      return null;
    }
  }

  /** Parses up to the end of the expression or group. */
  private Part alternatives() {
    List<Part> parts = new ArrayList<>();
    do {
      parts.add(sequence());
    } while (take("\\|") != null);
    return next -> parts.stream().map(part -> part.before(next)).reduce(this::fork).orElseThrow();
  }

  private Part sequence() {
    List<Part> parts = new ArrayList<>();
    while (take("(?=[|)]|\\z)") == null) {
      int assertionsBefore = assertions;
      Part atom = atom();
      parts.add(quantified(atom, assertions > assertionsBefore));
    }
    return next -> {
      State first = next;
      for (int i = parts.size() - 1; i >= 0; i--) {
        first = parts.get(i).before(first);
      }
      return first;
    };
  }

  private Part atom() {
    int start = position;
    if (take("\\((?:\\?:|\\?<\\w+>|(?!\\?))") != null) {
      Part group = alternatives();
      position++;
      return group;
    }
    if (take("\\[") != null) {
      skipToClosing(start, ']');
    } else if (take("\\(\\?<?[=!]") != null) {
      skipToClosing(start, ')');
      require(!Pattern.compile("\\\\[1-9kG]").matcher(regex).region(start, position).find());
      assertions++;
    } else if (take("[$^]|\\\\(?:[ABzZ]|b(?!\\{))") != null) {
      assertions++;
    } else {
      require(take(SIMPLE_TEST) != null);
    }
    Matcher test =
        tests.computeIfAbsent(
            flags + regex.substring(start, position),
            text ->
                Pattern.compile(text)
                    .matcher("")
                    .useTransparentBounds(true)
                    .useAnchoringBounds(false));
    return next -> {
      State state = state(next);
      state.test = test;
      return state;
    };
  }

  /** Skips a character class or lookaround. It ends at the first bracket with which it compiles. */
  private void skipToClosing(int start, char bracket) {
    do {
      position = regex.indexOf(bracket, position) + 1;
      require(position > 0);
    } while (!compiles(regex.substring(start, position)));
  }

  private static boolean compiles(String regex) {
    try {
      Pattern.compile(regex);
      return true;
    } catch (PatternSyntaxException e) {
      return false;
    }
  }

  /** Applies the quantifier that follows, if any. A lazy one accepts the same texts. */
  private Part quantified(Part part, boolean hasAssertion) {
    Matcher quantifier = take("(?:([*+?])|\\{(\\d+)(?:,(\\d*))?})\\??");
    if (quantifier == null) {
      return part;
    }
    String sign = quantifier.group(1);
    if (sign != null) {
      return repeated(part, sign.equals("+") ? 1 : 0, sign.equals("?") ? 1 : -1);
    }
    int min = Integer.parseInt(quantifier.group(2));
    // Java ends a repetition at its first empty match, even below the minimum. Only an assertion
    // makes that differ from an automaton.
    require(min < 2 || !hasAssertion);
    String max = quantifier.group(3);
    return repeated(part, min, max == null ? min : max.isEmpty() ? -1 : Integer.parseInt(max));
  }

  /** Repeats a part; a negative {@code max} means no limit. */
  private Part repeated(Part part, int min, int max) {
    return next -> {
      State first = next;
      if (max < 0) {
        first = fork(next, next);
        first.next = part.before(first);
      }
      for (int copy = Math.max(min, max); copy > 0; copy--) {
        require(++size <= MAX_SIZE);
        first = copy > min ? fork(part.before(first), next) : part.before(first);
      }
      return first;
    };
  }

  private State fork(State one, State other) {
    State state = state(one);
    state.alternative = other;
    return state;
  }

  private State state(State next) {
    require(++size <= MAX_SIZE);
    State state = new State();
    state.next = next;
    return state;
  }

  /** Consumes a token and returns its match, or returns null if something else comes next. */
  private @Nullable Matcher take(String token) {
    Matcher matcher = tokens.computeIfAbsent(token, key -> Pattern.compile(key).matcher(regex));
    if (!matcher.region(position, regex.length()).lookingAt()) {
      return null;
    }
    position = matcher.end();
    return matcher;
  }

  private static void require(boolean supported) {
    if (!supported) {
      throw new UnsupportedOperationException();
    }
  }
}
