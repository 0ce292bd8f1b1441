package com.babelqueue.connect.broker.rules;

import com.babelqueue.connect.broker.definition.ConfigErrors;
import java.util.List;
import java.util.Locale;

/**
 * An error, warning or note about a connector's settings. Validation, a starting connector and the
 * command line report findings.
 *
 * @param setting the key to change
 * @param remedy a sentence, or a lower-case clause that continues the cause; empty if the cause
 *     already includes the remedy
 */
public record Finding(String setting, String cause, String remedy, Severity severity) {
  /** How serious a finding is, which decides who refuses the connector. */
  public enum Severity {
    /** Describes behaviour that is often intended. Nothing refuses the connector. */
    NOTE,
    /** The connector may work, so nothing refuses it. */
    WARNING,
    /**
     * The command line refuses the connector. A worker still accepts it, since a deployed connector
     * may work in spite of it.
     */
    PROBLEM,
    /** Both the command line and a worker's validation refuse the connector. */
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

  public static void refuse(List<Finding> findings, ConfigErrors errors) {
    findings.stream()
        .filter(finding -> finding.severity == Severity.REFUSAL)
        .forEach(finding -> errors.add(finding.setting, finding.line()));
  }

  public boolean isProblem() {
    return severity.compareTo(Severity.PROBLEM) >= 0;
  }

  /** Returns this finding, downgraded to a warning if the connector may still work. */
  public Finding warningIf(boolean mayWork) {
    return mayWork && isProblem() ? warning(setting, cause, remedy) : this;
  }

  /** The label that the command line prints: problem, warning or note. */
  public String kind() {
    return isProblem() ? "problem" : severity.name().toLowerCase(Locale.ROOT);
  }

  /** Whether the remedy can stand on a line of its own. */
  public boolean hasSentenceAsRemedy() {
    return !remedy.isEmpty() && !Character.isLowerCase(remedy.charAt(0));
  }

  public String line() {
    return remedy.isEmpty() ? cause : cause + (hasSentenceAsRemedy() ? ". " : "; ") + remedy;
  }
}
