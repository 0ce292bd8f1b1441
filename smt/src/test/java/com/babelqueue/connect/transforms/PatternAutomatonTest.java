package com.babelqueue.connect.transforms;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PatternAutomatonTest {
  private static final String[] CHARACTERS = {
    "a",
    "b",
    "1",
    ".",
    "\\n",
    "\\.",
    "\\d",
    "\\W",
    "\\s",
    "[ab]",
    "[^a]",
    "[]a]",
    "[)|(\\]]",
    "[a-c&&[^b]]",
    "\\p{L}",
    "\\x61",
    "\\u0062",
    "😀",
    "]",
    "}",
    "-"
  };
  private static final String[] ASSERTIONS = {
    "^", "$", "\\b", "\\z", "(?=a)", "(?![)b])", "(?<=a)", "(?=(a|b)*1)"
  };
  private static final String[] QUANTIFIERS = {
    "", "", "", "*", "+", "?", "*?", "+?", "{2}", "{0,2}", "{2,}", "{1,3}?", "{0}"
  };
  private static final String[] TEXT = {"a", "a", "b", "b", "A", "1", "\n", ".", "]", "😀", "-"};

  private final Random random = new Random(1);

  @Test
  void agreesWithJavasMatcher() {
    ValidationBudget budget = new ValidationBudget();
    for (int i = 0; i < Integer.getInteger("patterns", 3_000); i++) {
      String regex =
          pick("", "", "(?i)", "(?s)", "(?m)") + pick("", "^") + regex(2) + pick("", "$");
      Pattern pattern = Pattern.compile(regex);
      PatternAutomaton automaton = PatternParser.automaton(regex);
      if (automaton == null) {
        assertThat(regex).contains("){2");
        continue;
      }
      for (int length = 0; length < 21; length++) {
        StringBuilder text = new StringBuilder();
        for (int at = 0; at < length / 3; at++) {
          text.append(pick(TEXT));
        }
        budget.reset(0);
        assertThat(automaton.matches(text, budget))
            .as("%s on %s", regex, text)
            .isEqualTo(pattern.matcher(text).find());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(a)\\1",
        "(a)(?=(b)\\1)",
        "(?<n>a)\\k<n>",
        "a*+a",
        "(?>a|ab)c",
        "a(?i)b",
        "(?x)a b",
        "\\Qa|b\\E",
        "\\R",
        "\\uD83D\\uDE00",
        "a{2}{3}",
        "(^|a){2}b",
        "((a{1000}){1000}){1000}",
        "(){2000000000}"
      })
  void leavesOtherPatternsToJavasMatcher(String regex) {
    assertThat(PatternParser.automaton(regex)).isNull();
  }

  private String regex(int depth) {
    StringBuilder regex = new StringBuilder();
    for (int parts = 1 + random.nextInt(3); parts > 0; parts--) {
      regex.append(random.nextInt(6) == 0 ? pick(ASSERTIONS) : "");
      boolean group = depth > 0 && random.nextInt(3) == 0;
      regex.append(group ? pick("(", "(?:") + regex(depth - 1) + ")" : pick(CHARACTERS));
      regex.append(pick(QUANTIFIERS)).append(random.nextInt(5) == 0 ? "|" : "");
    }
    return regex.toString();
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
