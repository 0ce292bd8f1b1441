package com.babelqueue.connect.broker.message;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A header name that is reserved for a broker-specific field, such as Pulsar's schema. If a
 * producer's header has the same name, that broker's source adds a prefix, and its sink removes the
 * prefix. Immutable.
 */
public record ReservedHeader(String name) {
  private static final String PREFIX = CarrierHeaders.escape("");

  /**
   * Returns a received message's headers, escaped where needed, with this header added.
   *
   * @param field this header's value; null if the message has none
   */
  public List<NativeHeader> addTo(List<NativeHeader> own, @Nullable String field) {
    List<NativeHeader> all = new ArrayList<>(own.size() + 1);
    for (NativeHeader header : own) {
      all.add(
          matches(header.name())
              ? new NativeHeader(PREFIX + header.name(), header.value())
              : header);
    }
    if (field != null) {
      all.add(new NativeHeader(name, field));
    }
    return all;
  }

  /** The inverse of {@link #addTo}: removes this header, and unescapes the others. */
  public List<NativeHeader> removeFrom(List<NativeHeader> all) {
    List<NativeHeader> own = new ArrayList<>(all.size());
    for (NativeHeader header : all) {
      if (!matches(header.name())) {
        own.add(header);
      } else if (!header.name().equals(name)) {
        own.add(new NativeHeader(header.name().substring(PREFIX.length()), header.value()));
      }
    }
    return own;
  }

  /** Whether a header has this name, after any number of escape prefixes. */
  private boolean matches(String header) {
    int start = 0;
    while (header.startsWith(PREFIX, start)) {
      start += PREFIX.length();
    }
    return header.length() == start + name.length() && header.endsWith(name);
  }
}
