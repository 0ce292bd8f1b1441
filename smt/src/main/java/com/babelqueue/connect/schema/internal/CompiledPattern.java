package com.babelqueue.connect.schema.internal;

import com.babelqueue.connect.schema.internal.EcmaSyntax.Form;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The compiled forms of a regular expression, which all schemas and tasks share. Immutable. */
final class CompiledPattern {
  /** An entry ends with the last schema that uses it. Guarded by the class. */
  private static final Map<String, WeakReference<CompiledPattern>> IN_USE = new WeakHashMap<>();

  final String regex;
  final Pattern fast;
  final Pattern general;
  final StandIns standIns;
  final com.google.re2j.@Nullable Pattern linear;

  /**
   * Compiles all forms at once. So a faulty pattern is refused at the start, and no form is
   * compiled on a stack that a deep value has nearly filled.
   */
  private CompiledPattern(String regex) {
    this.regex = regex;
    this.fast = EcmaSyntax.compile(regex, Form.FAST);
    this.general = EcmaSyntax.compile(regex, Form.GENERAL);
    this.standIns = new StandIns(regex);
    this.linear = EcmaSyntax.compileLinear(regex);
  }

  static synchronized CompiledPattern of(String regex) {
    WeakReference<CompiledPattern> known = IN_USE.get(regex);
    CompiledPattern pattern = known == null ? null : known.get();
    if (pattern == null) {
      pattern = new CompiledPattern(regex);
      // A put would keep the old key, which the new pattern does not hold.
      IN_USE.remove(regex);
      IN_USE.put(regex, new WeakReference<>(pattern));
    }
    return pattern;
  }

  /** The instructions of RE2/J's form, which has about two for each optional repetition. */
  int linearSize() {
    return linear == null ? 0 : linear.programSize();
  }
}
