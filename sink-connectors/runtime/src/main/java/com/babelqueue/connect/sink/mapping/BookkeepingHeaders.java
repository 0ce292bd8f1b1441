package com.babelqueue.connect.sink.mapping;

import com.babelqueue.connect.broker.message.BridgeMark;
import com.babelqueue.connect.broker.message.MetadataHeaders;
import com.babelqueue.connect.broker.model.dialect.BrokerDialect;
import com.babelqueue.connect.broker.model.dialect.Dialects;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The headers that describe an earlier delivery of a message and would be false on a new delivery:
 * the sources' {@code headers.metadata} headers, a record's {@link BridgeMark}, and those that a
 * broker adds to a message. Names are matched in full, not by prefix, since a user's header may
 * also begin with a broker's name. Stateless.
 */
final class BookkeepingHeaders {
  private static final Set<String> DELIVERY = Dialects.union(BrokerDialect::deliveryHeaders);

  private BookkeepingHeaders() {}

  /**
   * Returns the bookkeeping header names, except those that {@code headers.include} lists in full.
   */
  static Set<String> except(List<String> wanted) {
    return Stream.of(
            MetadataHeaders.NAMES, Set.of(MetadataHeaders.QUEUE, BridgeMark.HEADER), DELIVERY)
        .flatMap(Set::stream)
        .filter(name -> !wanted.contains(name))
        .collect(Collectors.toUnmodifiableSet());
  }
}
