package com.babelqueue.connect.cli.migration;

/**
 * The ways in which a converted connector may differ, each needing {@code --accept}. The constants
 * are lower case because --help prints them.
 */
public enum Difference {
  destination,
  value,
  key,
  order
}
