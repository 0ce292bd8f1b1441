package com.babelqueue.connect.schema.internal;

import com.networknt.schema.regex.RegularExpressions;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * Translates a regular expression of ECMA-262, with the flag {@code u}, into one of Java or RE2/J
 * that finds a match in the same texts. It refuses syntax that only Java knows, except for the most
 * common: flags at the start, {@code \A} and {@code \z}. Used once, by one thread.
 */
final class EcmaSyntax {
  /** The translations of a pattern. */
  enum Form {
    /**
     * Keeps Java's fast {@code .}, {@code \s} and {@code \b}, so it must read {@link StandIns} for
     * some characters. Each repetition of a group takes stack space.
     */
    FAST,

    /** Right for all text, and repeats groups in batches, which take little stack space. */
    GENERAL,

    /** For RE2/J, which takes linear time, but has no lookarounds or backreferences. */
    LINEAR
  }

  private static final String LINE_END = "[\\n\\r\\x{2028}\\x{2029}]";
  private static final String IN_LINE = "[^\\n\\r\\x{2028}\\x{2029}]";

  // RE2/J has no class within a class. The last escape keeps a following hyphen literal.
  private static final String SPACE_RANGES =
      "\\x0B\\xA0\\x{1680}\\x{2000}-\\x{200A}\\x{2028}\\x{2029}\\x{202F}\\x{205F}\\x{3000}\\x{FEFF}\\s";
  private static final String OTHER_RANGES =
      "\\x00-\\x08\\x0E-\\x1F\\x21-\\x9F\\xA1-\\x{167F}\\x{1681}-\\x{1FFF}\\x{200B}-\\x{2027}"
          + "\\x{202A}-\\x{202E}\\x{2030}-\\x{205E}\\x{2060}-\\x{2FFF}\\x{3001}-\\x{FEFE}\\x{FF00}-\\x{10FFFF}\\d";

  /** The most atoms for RE2/J, which copies an atom for each repetition that a count allows. */
  private static final int MAX_LINEAR_ATOMS = 5_000;

  /** The repetitions of a group that are on the stack at a time. */
  private static final int BATCH = 200;

  /** A batched group is written three times, so nested ones must stop growing somewhere. */
  private static final int MAX_BATCHED_LENGTH = 100_000;

  private static final Pattern ASSERTION = Pattern.compile("[$^]|\\\\[bBAz]");
  private static final Pattern FLAGS = Pattern.compile("(\\^?)\\(\\?([ims]+)\\)");
  private static final Pattern LOOKAROUND = Pattern.compile("\\(\\?(<?)[=!]");
  private static final Pattern MODIFIERS = Pattern.compile("\\(\\?([ims]*)(?:-([ims]+))?:");
  private static final Pattern CAPTURE = Pattern.compile("\\((?:\\?<([\\p{L}\\w$]+)>|(?!\\?))");
  private static final Pattern REFERENCE = Pattern.compile("\\\\(?:([1-9]\\d*)|k<([^>]+)>)");
  private static final Pattern QUANTIFIER = Pattern.compile("(?:[*+?]|\\{(\\d+)(,?)(\\d*)})\\??");
  private static final Pattern LEADING_ZEROS = Pattern.compile("(?<=[{,])0+(?=\\d)");
  private static final Pattern PROPERTY =
      Pattern.compile("(\\\\[pP])\\{(?:(Script=|sc=)|General_Category=|gc=)?(\\w+)}");
  private static final Pattern ESCAPE =
      Pattern.compile(
          "\\\\(?:[dDwWsSfnrtvb]|0(?!\\d)|c[A-Za-z]|x\\p{XDigit}{2}"
              + "|u[dD][89abAB]\\p{XDigit}{2}\\\\u[dD][c-fC-F]\\p{XDigit}{2}"
              + "|u\\p{XDigit}{4}|u\\{\\p{XDigit}+}|\\P{Alnum})");
  private static final Pattern CATEGORY = Pattern.compile("[CLMNPSZ][a-z]?|LC|ASCII");
  private static final Pattern BINARY_PROPERTY =
      Pattern.compile("Alphabetic|Assigned|Ideographic|Lowercase|Uppercase|White_Space|Emoji\\w*");

  private final String regex;
  private final Form form;
  private final Matcher token;
  private final boolean hasReferences;

  /** The numbers of the groups that have ended, by their numbers and names. */
  private final Map<String, Integer> groups = new HashMap<>();

  private int position;
  private int groupCount;
  private double atoms;
  private boolean hasProperty;

  /** Whether Java would read on past the end of a class, as in {@code [a[b]]} or {@code []a]}. */
  private boolean hasAmbiguousClass;

  /** What the enclosing groups say about a part of the pattern. */
  private record Scope(boolean multiline, boolean dotAll, boolean lookbehind) {}

  private EcmaSyntax(String regex, Form form) {
    this.regex = regex;
    this.form = form;
    this.token = REFERENCE.matcher(regex);
    this.hasReferences = token.find();
  }

  /**
   * Compiles a pattern, for use with {@link Matcher#find}.
   *
   * @throws IllegalArgumentException naming the pattern and its fault
   */
  static Pattern compile(String regex, Form form) {
    EcmaSyntax syntax = new EcmaSyntax(regex, form);
    String java = syntax.translate();
    // Java searches and looks behind by whole code points only if a supplementary one follows.
    boolean seesHalfPairs = java.contains("(?<") || java.contains("(?!");
    try {
      return Pattern.compile(seesHalfPairs ? java + "\uD800\uDC00{0}" : java);
    } catch (PatternSyntaxException e) {
      throw syntax.fault("cannot be compiled: " + e.getDescription());
    }
  }

  /** Compiles a valid pattern for RE2/J. Returns null if that library cannot match it. */
  static com.google.re2j.@Nullable Pattern compileLinear(String regex) {
    EcmaSyntax syntax = new EcmaSyntax(regex, Form.LINEAR);
    String re2 = syntax.translate();
    // RE2/J knows only the characters of Unicode 6.
    if (syntax.hasProperty || syntax.atoms > MAX_LINEAR_ATOMS) {
      return null;
    }
    try {
      return com.google.re2j.Pattern.compile(re2);
    } catch (com.google.re2j.PatternSyntaxException e) {
      // This includes the flags (?iu). RE2/J has its own rules for case.
      return null;
    }
  }

  private String translate() {
    boolean flagged = take(FLAGS);
    String anchor = flagged ? token.group(1) : "";
    String flags = flagged ? token.group(2) : "";
    Scope scope = new Scope(flags.contains("m"), flags.contains("s"), false);
    String rest = alternatives(scope, anchor.isEmpty());
    require(position == regex.length(), "has a ) that closes no group");
    return anchor + (flags.contains("i") ? "(?iu)" : "") + rest;
  }

  private String alternatives(Scope scope, boolean outermost) {
    StringBuilder java = new StringBuilder();
    boolean first = true;
    while (position < regex.length() && regex.charAt(position) != ')') {
      boolean bar = take("|");
      java.append(bar ? "|" : term(scope, outermost, first));
      first = bar;
    }
    return java.toString();
  }

  /** Translates an assertion, or an atom with its quantifier. */
  private String term(Scope scope, boolean outermost, boolean first) {
    boolean startsMatch = outermost && first;
    if (take(ASSERTION)) {
      return assertion(token.group(), scope, startsMatch);
    }
    if (take(LOOKAROUND)) {
      boolean behind = !token.group(1).isEmpty();
      return token.group() + groupBody(new Scope(scope.multiline, scope.dotAll, behind));
    }
    double before = atoms++;
    String atom = atom(scope);
    if (!take(QUANTIFIER)) {
      return atom;
    }
    if (token.group(1) != null) {
      String count = token.group(token.group(3).isEmpty() ? 1 : 3);
      atoms += (atoms - before) * Double.parseDouble(count);
    }
    boolean endsMatch = outermost && (position == regex.length() || regex.charAt(position) == '|');
    return repeated(atom, scope, startsMatch || endsMatch);
  }

  private String assertion(String assertion, Scope scope, boolean startsMatch) {
    if (form != Form.GENERAL && assertion.startsWith("\\")) {
      return assertion;
    }
    if (scope.multiline && startsMatch && assertion.equals("^")) {
      // Skips whole lines, since a lookbehind is slow to try at each character. Java repeats an
      // atomic group without using stack space.
      return "^(?>(?>" + inLine() + "*)[\\s\\S])*?";
    }
    return switch (assertion) {
      case "^" -> scope.multiline ? "(?<!" + IN_LINE + ")" : "^";
      case "$" -> scope.multiline ? "(?=" + LINE_END + "|\\z)" : "\\z";
      case "\\A", "\\z" -> assertion;
      case "\\b" -> "(?:(?<=\\w)(?!\\w)|(?<!\\w)(?=\\w))";
      default -> "(?:(?<=\\w)(?=\\w)|(?<!\\w)(?!\\w))";
    };
  }

  private String inLine() {
    return form == Form.FAST ? "." : IN_LINE;
  }

  private String repeated(String atom, Scope scope, boolean atEdgeOfMatch) {
    // RE2/J would take a count with a leading zero for literal text.
    String quantifier = LEADING_ZEROS.matcher(token.group()).replaceAll("");
    boolean counted = token.group(1) != null;
    String min = counted ? token.group(1) : quantifier.startsWith("+") ? "1" : "0";
    boolean endless =
        counted
            ? !token.group(2).isEmpty() && token.group(3).isEmpty()
            : !quantifier.startsWith("?");
    require(
        !endless || !scope.lookbehind,
        "repeats without limit in a lookbehind; write a limit, such as {0,100}");
    if (hasReferences) {
      return atom + quantifier;
    }
    if (atEdgeOfMatch && endless) {
      // A search finds .*a and a.* wherever it finds a, which is neither quadratic nor deep.
      return atom + LEADING_ZEROS.matcher("{" + min + "}").replaceAll("");
    }
    if (form != Form.GENERAL || atom.length() > MAX_BATCHED_LENGTH) {
      return atom + quantifier;
    }
    // An atomic group or a possessive quantifier frees its stack space. The original quantifier
    // follows each, so that the pattern matches the same texts as before.
    if (endless && atom.startsWith("(")) {
      String rest = counted ? "{" + min + ",}" : min.equals("0") ? "*" : "+";
      return "(?>" + atom + "{1," + BATCH + "}(?=" + atom + "))*" + atom + rest;
    }
    return counted && !scope.lookbehind && !token.group(3).matches("\\d?\\d?")
        ? "(?:" + atom + quantifier.replace("?", "") + "+|" + atom + quantifier + ")"
        : atom + quantifier;
  }

  private String atom(Scope scope) {
    if (take(MODIFIERS)) {
      String on = token.group(1);
      String off = token.group(2) == null ? "" : token.group(2);
      String open = on.contains("i") ? "(?iu:" : off.contains("i") ? "(?-iu:" : "(?:";
      boolean multiline = on.contains("m") || (scope.multiline && !off.contains("m"));
      boolean dotAll = on.contains("s") || (scope.dotAll && !off.contains("s"));
      return open + groupBody(new Scope(multiline, dotAll, scope.lookbehind));
    }
    if (take(CAPTURE)) {
      String name = token.group(1);
      int number = ++groupCount;
      String body = groupBody(scope);
      groups.put(Integer.toString(number), number);
      require(name == null || groups.put(name, number) == null, "has two groups named " + name);
      // Without the failing alternative, Java keeps the capture of a repetition that it gave up.
      return hasReferences
          ? "(?:(?<g" + number + ">" + body + "(?<set" + number + ">)|(?!))"
          : "(?:" + body;
    }
    if (take(REFERENCE)) {
      Integer number = groups.get(token.group(token.group(1) == null ? 2 : 1));
      require(number != null, "has " + token.group() + ", but no such group ends before it");
      // A reference to a group that took no part in the match is empty.
      return "(?:\\k<g" + number + ">|(?!\\k<set" + number + ">))";
    }
    if (take("[")) {
      return characterClass();
    }
    if (take(".")) {
      return scope.dotAll ? "[\\s\\S]" : inLine();
    }
    char next = regex.charAt(position);
    require(next != '(', "has a group that ECMA-262 lacks; for a(?i)bc write a(?i:bc)");
    require(
        "*+?{".indexOf(next) < 0, "has a " + next + " with nothing to repeat; remove or escape it");
    require(
        next != ']' || !hasAmbiguousClass,
        "has a class within a class, or a stray ]; write one class, and \\] for a bracket");
    return character(false);
  }

  private String groupBody(Scope scope) {
    String body = alternatives(scope, false);
    require(take(")"), "has a ( that is not closed");
    return body + ")";
  }

  private String characterClass() {
    boolean negated = take("^");
    if (take("]")) {
      hasAmbiguousClass = true;
      return negated ? "[\\s\\S]" : "[^\\s\\S]";
    }
    StringBuilder java = new StringBuilder(negated ? "[^" : "[");
    while (!take("]")) {
      require(position < regex.length(), "has a [ that is not closed");
      require(
          !take("&&"),
          "has && in a class, which is no intersection in ECMA-262; list the characters");
      hasAmbiguousClass |= regex.charAt(position) == '[';
      java.append(take("[") ? "\\[" : take("&") ? "\\&" : character(true));
    }
    return java + "]";
  }

  /** Translates a literal character or an escape. */
  private String character(boolean inClass) {
    if (take(PROPERTY)) {
      hasProperty = true;
      return token.group(1)
          + "{"
          + (token.group(2) == null ? property() : "sc=" + token.group(3))
          + "}";
    }
    if (take(ESCAPE)) {
      String escape = token.group();
      return switch (escape.charAt(1)) {
        case 's', 'S' -> spaces(escape, inClass);
        case 'v' -> "\\x0B";
        case 'b' -> "\\x08";
        case '0' -> "\\x00";
        case 'c' -> "\\x{" + Integer.toHexString(escape.charAt(2) % 32) + "}";
        case 'u' ->
            escape.length() == 6 && !escape.contains("{")
                ? "\\x{" + escape.substring(2) + "}"
                : escape.replace("u{", "x{");
        default -> escape;
      };
    }
    int start = position;
    position = regex.offsetByCodePoints(start, 1);
    require(
        regex.charAt(start) != '\\',
        "has "
            + regex.substring(start, Math.min(start + 2, regex.length()))
            + " in a form that ECMA-262 lacks; rewrite it");
    return regex.substring(start, position);
  }

  private String spaces(String escape, boolean inClass) {
    if (form == Form.FAST) {
      return escape;
    }
    boolean negated = escape.equals("\\S");
    if (!inClass) {
      return (negated ? "[^" : "[") + SPACE_RANGES + "]";
    }
    return negated ? OTHER_RANGES : SPACE_RANGES;
  }

  /** Returns Java's name for the property. Its POSIX names, such as Alpha, are for ASCII only. */
  private String property() {
    String name = token.group(3);
    String shortForm = RegularExpressions.replaceLongformCharacterProperties("\\p{" + name + "}");
    String category = shortForm.substring(3, shortForm.length() - 1);
    if (CATEGORY.matcher(category).matches()) {
      return category;
    }
    require(
        BINARY_PROPERTY.matcher(name).matches(),
        "has the unsupported property "
            + name
            + "; write a class, a category such as \\p{Lu}, or a script such as \\p{Script=Greek}");
    return "Is" + name;
  }

  private boolean take(String text) {
    boolean found = regex.startsWith(text, position);
    position += found ? text.length() : 0;
    return found;
  }

  private boolean take(Pattern pattern) {
    boolean found = token.usePattern(pattern).region(position, regex.length()).lookingAt();
    position = found ? token.end() : position;
    return found;
  }

  private void require(boolean condition, String fault) {
    if (!condition) {
      throw fault(fault);
    }
  }

  private IllegalArgumentException fault(String fault) {
    return new IllegalArgumentException("the pattern " + regex + " " + fault);
  }
}
