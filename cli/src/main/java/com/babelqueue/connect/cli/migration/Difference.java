package com.babelqueue.connect.cli.migration;

/** What a user has to accept before it changes. In lower case, as the help shows them. */
public enum Difference {
  destination,
  value,
  key,
  order
}
