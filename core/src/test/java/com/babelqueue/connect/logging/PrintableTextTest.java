package com.babelqueue.connect.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.StringLength;

/** Whatever the text is, what is printed of it stays on its line and within bounds. */
class PrintableTextTest {
  @Property(tries = 2000)
  void nothingSteersALineOrATerminal(@ForAll @StringLength(max = 500) String text) {
    String printable = PrintableText.of(text);

    assertThat(printable.codePoints().map(Character::getType))
        .doesNotContain(
            (int) Character.CONTROL,
            (int) Character.FORMAT,
            (int) Character.LINE_SEPARATOR,
            (int) Character.PARAGRAPH_SEPARATOR,
            (int) Character.SURROGATE);
    assertThat(printable).hasSizeLessThanOrEqualTo(PrintableText.LONGEST);
    assertThat(PrintableText.of(printable)).as("a second time").isSameAs(printable);
  }

  @Example
  void whatIsOrdinaryStaysItself() {
    for (String text :
        List.of("", "orders", "Bestellung für Café ☕ 😀 {}", "C:\\new\\u000a", "订单")) {
      assertThat(PrintableText.of(text)).isSameAs(text);
    }
  }

  @Example
  void whatHasNoShapeIsEscaped() {
    assertThat(PrintableText.of("a\r\nb\u001b[2Kc\u009bd\u2028e\u2029f\u202eg\u2066h\u007f"))
        .isEqualTo("a\\u000d\\u000ab\\u001b[2Kc\\u009bd\\u2028e\\u2029f\\u202eg\\u2066h\\u007f");
    assertThat(PrintableText.of("half \ud83d, other half \ude00, whole \ud83d\ude00"))
        .isEqualTo("half \\ud83d, other half \\ude00, whole 😀");
    assertThat(PrintableText.of("hidden \udb40\udc41")).isEqualTo("hidden \\udb40\\udc41");
  }

  @Example
  void whatIsLongIsCutBetweenCharactersAndSaysByHowMuch() {
    String longest = "😀".repeat(PrintableText.LONGEST / 2);
    assertThat(PrintableText.of(longest)).isSameAs(longest);

    assertThat(PrintableText.of(longest + "x"))
        .isEqualTo("😀".repeat(980) + "... (41 more characters)");
    assertThat(PrintableText.of("\n".repeat(1_000_000)))
        .isEqualTo("\\u000a".repeat(326) + "... (999674 more characters)");
  }

  @Example
  void anythingHasAText() {
    assertThat(PrintableText.of(null)).isEqualTo("null");
    assertThat(PrintableText.of(42)).isEqualTo("42");
    assertThat(PrintableText.of(List.of("a\nb"))).isEqualTo("[a\\u000ab]");
  }
}
