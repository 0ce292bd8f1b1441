package com.babelqueue.connect.sink;

/** The origin of a message's destination, which is at fault if that refuses messages. */
public enum Chooser {
  /** The settings alone determine it, for all messages. */
  SETTING,
  /** The settings and transforms derive it from the record's topic. */
  TOPIC,
  /** Each record's content determines it. */
  RECORD
}
