package com.babelqueue.connect.broker.model.dialect;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Spells out a dialect's lists of headers. Stateless. */
final class HeaderNames {
  private HeaderNames() {}

  /** Puts the prefix before each of the names, which spaces separate. */
  static Set<String> of(String prefix, String names) {
    return Stream.of(names.split(" ", -1))
        .map(name -> prefix + name)
        .collect(Collectors.toUnmodifiableSet());
  }
}
