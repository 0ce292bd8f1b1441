package com.babelqueue.connect.broker.model.dialect;

import java.util.List;

/** Another project's key, and our key in a source and in a sink; {@link #NONE} if there is none. */
public record ForeignName(String theirs, String ofSource, String ofSink) {
  public static final String NONE = "-";

  /** Parses lines with their key and ours. A third word is the sink's key, if that differs. */
  static List<ForeignName> ofTable(String table) {
    return table
        .lines()
        .map(line -> line.split(" ", -1))
        .map(row -> new ForeignName(row[0], row[1], row[row.length - 1]))
        .toList();
  }
}
