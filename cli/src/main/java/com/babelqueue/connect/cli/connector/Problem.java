package com.babelqueue.connect.cli.connector;

/**
 * What is wrong with one setting of a connector.
 *
 * @param remedy empty where the message has one, as those of our connectors do
 * @param isWarning whether the connector may work all the same
 */
public record Problem(
    String connector, String setting, String message, String remedy, boolean isWarning) {
  public static Problem of(String connector, String setting, String message, String remedy) {
    return new Problem(connector, setting, message, remedy, false);
  }

  public static Problem warning(String connector, String setting, String message, String remedy) {
    return new Problem(connector, setting, message, remedy, true);
  }

  /** Cause and remedy in one line. */
  public String line() {
    return remedy.isEmpty() ? message : message + ". " + remedy;
  }
}
