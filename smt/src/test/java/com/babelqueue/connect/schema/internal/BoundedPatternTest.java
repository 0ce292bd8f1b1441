package com.babelqueue.connect.schema.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.babelqueue.connect.schema.internal.EcmaSyntax.Form;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class BoundedPatternTest {
  private final ValidationBudget budget = new ValidationBudget();

  static Stream<Arguments> meanings() {
    return Stream.of(
        arguments("^[A-Z]{3}$", "EUR", "EUR\n"),
        arguments("^\\s+$", " \u00a0\u2003\ufeff\u2028", "\u0085"),
        arguments("^[^@\\s]\\S$", "a\u0085", "a\u3000"),
        arguments("^[\\s\\S]\\S$", "\u00a0a", "a\u00a0"),
        arguments("^\\d\\w$", "1_", "1é"),
        arguments("a\\b", "a\u0301", "a_"),
        arguments("\\bend\\b", "éend é", "the_end"),
        arguments("a{02,}b{00,01}$", "aab", "a{02,}b{00,01}"),
        arguments("\\B", "ab", "a😀b"),
        arguments("^.$", "\u0085", "\u2028"),
        arguments("^..$", "😀😀", "😀"),
        arguments("^[\\u{1F600}-\\uD83D\\uDE0E]\\xe9$", "😁é", "😏é"),
        arguments("^\\uD83D\\uDE00{1,300}$", "😀😀", "😀a"),
        arguments("(?<=^.)a", "😀a", "bba"),
        arguments("^(?=.*\\d)(?!0).{2,}(?<!-)$", "a1", "a1-"),
        arguments("^\\p{Letter}\\p{Script=Greek}\\P{Lu}\\p{Alphabetic}$", "éαaé", "éaaé"),
        arguments("^\\0\\cj[\\b]\\v$", "\0\n\b\u000b", "\0\n\b\n"),
        arguments("^[^]$|[]", "\n", "ab"),
        arguments("^[^[\\]&]\\-}$", "a-}", "[-}"),
        arguments("^\\[\\d]$", "[1]", "[1"),
        arguments("^(?<a_quote>')?x\\k<a_quote>$", "x", "'x"),
        arguments("^(b){0,2}b*\\1a$", "ba", "aa"),
        arguments("^(?i:é(?-i:b))c$", "Ébc", "ÉBc"),
        arguments("^(?s:.).$", "\na", "\n\n"),
        arguments("(?is)^x$|^a.b$", "A\nB", "A\n\nB"),
        arguments("(?m)\\Aa$\\n^b\\z", "a\nb", "a\nb\n"),
        arguments("^(?i).*a$", "bA", "\nA"),
        arguments("(?m:^a$)", "b\ra\u2028", "ba"),
        arguments("(?m)^$", "a\r\nb", "a\nb"),
        arguments("(?m)^$", "a\n", "a"),
        arguments("(?m)^a$|^b$", "😀\u2029b\rc", "c\u0085a"),
        arguments("\\b\\W|x", "é a.", "é. "),
        arguments("\\b$", "éa", "aé"),
        arguments("a{2,}b", "caaab", "cab"));
  }

  @ParameterizedTest
  @MethodSource("meanings")
  void meansWhatEcma262Says(String regex, String matching, String other) {
    assertThat(matches(regex, matching)).isTrue();
    assertThat(matches(regex, other)).isFalse();
    var linear = EcmaSyntax.compileLinear(regex);
    if (linear != null) {
      assertThat(linear.matcher(matching).find()).isTrue();
      assertThat(linear.matcher(other).find()).isFalse();
    }
  }

  @ParameterizedTest
  @CsvSource({"\\s", "\\S", "[\\s-]", "[^\\s]", "[\\S-]", "[^\\S\\n]", "."})
  void allFormsAgreeOnSpaces(String regex) {
    var linear = EcmaSyntax.compileLinear(regex);
    Pattern general = EcmaSyntax.compile(regex, Form.GENERAL);
    Pattern java =
        Pattern.compile(
            regex.equals(".")
                ? "[^\n\r\u2028\u2029]"
                : regex.replace("\\s", "[\\s\\p{Z}\uFEFF]").replace("\\S", "[^\\s\\p{Z}\uFEFF]"));
    for (int c = 0; c <= 0x10000; c++) {
      String text = Character.toString(c);
      boolean expected = java.matcher(text).find();
      if (general.matcher(text).find() != expected || linear.matcher(text).find() != expected) {
        throw new AssertionError("The forms differ for U+" + Integer.toHexString(c));
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "^(\\w+\\s*){1,10}$; thequickbrownfox; 3; !; false",
        "^\\w+([.-]?\\w+)*@\\w+$; abcd; 500; !; false",
        "(\\w+)@(\\w+)|D$; QUJD; 5000; D; true",
        "^(a+)+$|b$; a; 100000; b; true"
      })
  void decidesInLinearStepsWhereBacktrackingWouldNotEnd(
      String regex, String unit, int count, String end, boolean verdict) {
    String text = unit.repeat(count) + end;

    assertThat(matches(regex, text)).isEqualTo(verdict);
    assertThat(budget.steps()).isLessThan(500 + 30L * text.length());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "a(?i)bc; write a(?i:bc)",
        "(?>a); a group that ECMA-262 lacks",
        "a*+; nothing to repeat",
        "a\\Z; has \\Z",
        "\\Qa\\E; has \\Q",
        "[\\h]; has \\h",
        "\\x{41}; has \\x",
        "\\012; has \\0",
        "\\pL; has \\p",
        "[a-z&&[^b]]; has && in a class",
        "[a[b]]; a class within a class",
        "[]a]; a stray ]",
        "\\p{Alpha}; property Alpha",
        "\\p{IsLatin}; property IsLatin",
        "\\1(a); no such group ends before it",
        "(?<=a+)b; write a limit",
        "[b-a]; cannot be compiled",
        "(a; not closed",
        "a); closes no group"
      })
  void refusesWhatWouldNotMeanTheSame(String regex, String fault) {
    assertThatThrownBy(() -> new BoundedPattern(CompiledPattern.of(regex), budget))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(regex, fault);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "^(a|b)*$; ab; a",
        "^[\\s\\S]*$; a😀; a",
        "^(a|ab)+$; aab; a",
        "^(?!b)(\\S+\\s*)+\\.$; 'a bb ccc '; end.",
        "^(?:\\d+(?:,\\d+)*:)*$; 1,22:3:; 4:",
        "^(a|b)*?c(a|b){2,}$; ab; cab",
        "^(a|😀){1,9000000}$; a😀; a",
        "^.{0,9000000}$; a😀; a",
        "(?m)^b$; 'a\n'; b",
        ".*b; a; 'a\nb'"
      })
  void matchesMegabytesInLinearSteps(String regex, String unit, String end) {
    String text = unit.repeat(2_000_000 / unit.length()) + end;

    assertThat(matches(regex, text)).isTrue();
    assertThat(budget.steps()).isLessThan(text.length());
  }

  @ParameterizedTest
  @CsvSource({"'^(?!b)(a+){1,50}$', 60", "^(a*)*\\1$, 60", "aa*(?=b), 100000"})
  void stopsAHostileTextLongBeforeTheBudgetIsUsed(String regex, int length) {
    assertThatThrownBy(() -> matches(regex, "a".repeat(length) + "!"))
        .hasMessageContaining("takes too long");
    assertThat(budget.steps()).isLessThan(1_500_000);
  }

  @Test
  void allFormsAgree() {
    Random random = new Random(1);
    for (int i = 0; i < 1_000; i++) {
      String regex = "^" + regex(random, 2) + (i % 2 == 0 ? "$" : "");
      Pattern java = Pattern.compile(regex);
      Pattern general = EcmaSyntax.compile(regex, Form.GENERAL);
      var linear = EcmaSyntax.compileLinear(regex);
      for (int bits = 1; bits < 64; bits++) {
        String text = Integer.toBinaryString(bits).substring(1);
        if (linear != null) {
          assertThat(linear.matcher(text).find())
              .as("%s on %s", regex, text)
              .isEqualTo(java.matcher(text).find());
        }
        assertThat(general.matcher(text).find())
            .as("%s on %s", regex, text)
            .isEqualTo(java.matcher(text).find());
      }
    }
  }

  @Test
  void standInsChangeNoVerdict() {
    String[] atoms = {
      "\\b",
      "\\B",
      "\\s",
      "\\S",
      "\\W",
      ".",
      "[^a]",
      "a",
      "é",
      "\\v",
      "[\\t-a]",
      "\\p{L}",
      "(?i:k)",
      "(?si:[is])",
      "(.)\\1",
      "\\uFFFD",
      "😀",
      "^",
      "$",
      "(?m:$)"
    };
    int[] characters =
        "aé\u0301 \u000b\u00a0\ufeff\u0085\u2028\u212Aıſ😀𝐀\ud800".codePoints().toArray();
    for (String first : atoms) {
      for (String second : atoms) {
        String regex = first + second;
        BoundedPattern bounded = new BoundedPattern(CompiledPattern.of(regex), budget);
        Pattern general = EcmaSyntax.compile(regex, Form.GENERAL);
        for (int one : characters) {
          for (int other : characters) {
            String text = Character.toString(one) + Character.toString(other);
            budget.reset(0);
            assertThat(bounded.matches(text))
                .as("%s on U+%X U+%X", regex, one, other)
                .isEqualTo(general.matcher(text).find());
          }
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"'\\bend\\b', é", "'\\bend\\b', ı", "'\\send$', '\u00a0'"})
  void aLateCharacterBeyondAsciiCausesNoSecondMatch(String regex, String character) {
    String start = "word ".repeat(1_000);
    assertThat(matches(regex, start + " end")).isTrue();
    long ascii = budget.steps();

    assertThat(matches(regex, start + character + "end")).isTrue();
    assertThat(budget.steps()).isLessThan(ascii + 5);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {"(.|\\s)*\\S(.|\\s)*", "\\w(a|\\w)+|x", "^(a|.){2,}"})
  void readsNoFurtherThanARepetitionAtTheEndNeeds(String regex) {
    assertThat(matches(regex, "word")).isTrue();
    long word = budget.steps();

    assertThat(matches(regex, "word".repeat(5_000))).isTrue();
    assertThat(budget.steps()).isEqualTo(word);
  }

  private static String regex(Random random, int depth) {
    String[] quantifiers = {"", "", "*", "+", "?", "*?", "{2,}", "{1,300}"};
    StringBuilder regex = new StringBuilder();
    for (int parts = 1 + random.nextInt(2); parts > 0; parts--) {
      regex.append(
          depth > 0 && random.nextBoolean()
              ? "(" + regex(random, depth - 1) + "|" + regex(random, depth - 1) + ")"
              : Integer.toString(random.nextInt(2)));
      regex.append(quantifiers[random.nextInt(quantifiers.length)]);
    }
    return regex.toString();
  }

  private boolean matches(String regex, String text) {
    budget.reset(text.length());
    return new BoundedPattern(CompiledPattern.of(regex), budget).matches(text);
  }
}
