package com.babelqueue.connect.sink;

/** What determines a message's destination, and so is at fault if that refuses messages. */
public enum Chooser {
  /** The settings alone determine it, for all messages. */
  SETTING,
  /** The settings and transforms derive it from the record's topic. */
  TOPIC,
  /** Each record's content determines it. */
  RECORD
}
