package com.babelqueue.connect.sink;

/**
 * How a message's destination is chosen. This decides whether a persistent refusal counts as a
 * misconfiguration or as the record's fault.
 */
public enum Chooser {
  /** The settings alone determine the destination of all messages. */
  SETTING,
  /** The settings and transforms derive the destination from the record's topic. */
  TOPIC,
  /** Each record's content determines its destination. */
  RECORD
}
