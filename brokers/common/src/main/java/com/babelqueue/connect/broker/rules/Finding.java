package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.ConfigErrors;
import java.util.List;
import java.util.Locale;

/**
 * What a rule has found. Validation, a starting connector and the command line all report these.
 *
 * @param setting the key to change
 * @param remedy a sentence, or in lower case the clause that ends the cause; empty where a worker's
 *     message has it
 */
public record Finding(String setting, String cause, String remedy, Severity severity) {
  /** Who refuses a connector for a finding. */
  public enum Severity {
    /** Nobody: it says what will happen, which is often intended. */
    NOTE,
    /** Nobody: the connector may work. */
    WARNING,
    /** The command line. A worker must accept what ran before. */
    PROBLEM,
    /** A worker's validation too. */
    REFUSAL
  }

  public static Finding note(String setting, String cause, String remedy) {
    return new Finding(setting, cause, remedy, Severity.NOTE);
  }

  public static Finding warning(String setting, String cause, String remedy) {
    return new Finding(setting, cause, remedy, Severity.WARNING);
  }

  public static Finding problem(String setting, String cause, String remedy) {
    return new Finding(setting, cause, remedy, Severity.PROBLEM);
  }

  public static Finding refusal(String setting, String cause, String remedy) {
    return new Finding(setting, cause, remedy, Severity.REFUSAL);
  }

  /** Adds the refusals among these to a validation's errors. */
  public static void refuse(List<Finding> findings, ConfigErrors errors) {
    findings.stream()
        .filter(one -> one.severity == Severity.REFUSAL)
        .forEach(one -> errors.add(one.setting, one.line()));
  }

  public boolean isProblem() {
    return severity.compareTo(Severity.PROBLEM) >= 0;
  }

  /** The same, but only a warning if the connector may work all the same. */
  public Finding warningIf(boolean mayWork) {
    return mayWork && isProblem() ? warning(setting, cause, remedy) : this;
  }

  /** What the command line calls it: a problem, a warning or a note. */
  public String kind() {
    return isProblem() ? "problem" : severity.name().toLowerCase(Locale.ROOT);
  }

  /** Whether the remedy can stand on a line of its own. */
  public boolean hasSentenceAsRemedy() {
    return !remedy.isEmpty() && !Character.isLowerCase(remedy.charAt(0));
  }

  /** Cause and remedy in one line. */
  public String line() {
    return remedy.isEmpty() ? cause : cause + (hasSentenceAsRemedy() ? ". " : "; ") + remedy;
  }
}
