package com.babelqueue.connect.broker.rules;

/**
 * A setting that the user has yet to choose.
 *
 * @param choices why the setting matters here, and what each value means, without a final period
 * @param stopsStart whether connectors and tasks also refuse to start without the setting
 * @param offer the value that suits a new connector; empty if only the user can tell
 */
public record Demand(String setting, String choices, boolean stopsStart, String offer) {
  /** Returns a demand that follows from known facts, and that a start makes too. */
  static Demand atStart(String setting, String choices) {
    return new Demand(setting, choices, true, "");
  }

  /**
   * Returns a demand that only validation makes, so a connector that is running goes on. Use it for
   * what is guessed, and for what an earlier release did not demand.
   */
  public static Demand inValidation(String setting, String choices) {
    return new Demand(setting, choices, false, "");
  }

  Demand offering(String value) {
    return new Demand(setting, choices, stopsStart, value);
  }
}
