package com.babelqueue.connect.cli.migration;

/** The kinds of change that need {@code --accept}, in lower case for the help. */
public enum Difference {
  destination,
  value,
  key,
  order
}
