package com.babelqueue.connect.broker.rules;

/**
 * A setting that the user has yet to choose.
 *
 * @param choices why the setting matters here, and what each value means, without a final period
 * @param stopsStart whether connectors and tasks also refuse to start without the setting
 */
record Demand(String setting, String choices, boolean stopsStart) {
  /** Returns a demand that follows from known facts, and that a start makes too. */
  static Demand atStart(String setting, String choices) {
    return new Demand(setting, choices, true);
  }

  /** Returns a demand that only validation makes, so a connector that is running goes on. */
  static Demand inValidation(String setting, String choices) {
    return new Demand(setting, choices, false);
  }
}
