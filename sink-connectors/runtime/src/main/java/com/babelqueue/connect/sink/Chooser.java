package com.babelqueue.connect.sink;

/**
 * What determines a message's destination, and so is blamed if the destination refuses messages.
 */
public enum Chooser {
  /** The settings alone determine the destination of all messages. */
  SETTING,
  /** The settings and transforms derive the destination from the record's topic. */
  TOPIC,
  /** Each record's content determines its destination. */
  RECORD
}
