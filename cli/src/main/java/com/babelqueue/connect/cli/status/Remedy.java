package com.babelqueue.connect.cli.status;

import com.babelqueue.connect.cli.connector.ConnectorState;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Adds a remedy to a cause that a task or a validation has reported. Stateless. */
final class Remedy {
  /** Matches the setting name in a task's error message. */
  private static final Pattern BLAMED = Pattern.compile("(?:^|: )([a-z]+\\.[a-z0-9.]+): ");

  /** Matches the brokers' errors for an authenticated user who lacks a permission. */
  private static final Pattern DENIED =
      Pattern.compile(
          "NOPERM|access to .* refused for user|AccessDenied|does not have permission"
              + "|claim\\(s\\) are required|(?i:not authorized to)");

  private static final Pattern EXPIRED = Pattern.compile("CertificateExpired|NotAfter: ");

  /** Matches the Kafka client's exceptions for a missing ACL. */
  private static final Pattern MISSING_ACL =
      Pattern.compile("(Topic|Group|TransactionalId)AuthorizationException");

  private Remedy() {}

  /** Appends a remedy, parsing the offending setting from the cause. */
  static String after(String cause) {
    Matcher blamed = BLAMED.matcher(cause);
    return after(cause, blamed.find() ? blamed.group(1) : "");
  }

  /**
   * Appends a remedy.
   *
   * @param setting the key at fault; empty without one
   */
  static String after(String cause, String setting) {
    String message = cause.replaceFirst("\\.$", "");
    // In our error messages, the text after a semicolon is usually a remedy already.
    if (message.contains("; ")) {
      return message + ".";
    }
    if (DENIED.matcher(message).find()) {
      return message + ". Grant the connector's user this permission.";
    }
    if (EXPIRED.matcher(message).find()) {
      return message + ". Renew the server's certificate.";
    }
    if (message.contains("NOT_FOUND - no ") && !setting.isEmpty()) {
      return message + ". Declare it, or correct " + setting + ".";
    }
    String server =
        setting.startsWith("kafka.") || message.contains("Kafka") ? "Kafka" : "the broker";
    return message + ". Check " + server + (setting.isEmpty() ? "." : ", and " + setting + ".");
  }

  /** Returns the remedy for a failed connector, which is printed after the cause. */
  static String ofFailure(ConnectorState connector) {
    boolean lacksAcl = connector.trace().filter(MISSING_ACL.asPredicate()).isPresent();
    return (lacksAcl
            ? "Grant the ACLs listed by babelqueue-connect check FILE --acls"
            : "Fix the cause of the failure")
        + ", then run babelqueue-connect restart NAME.";
  }
}
