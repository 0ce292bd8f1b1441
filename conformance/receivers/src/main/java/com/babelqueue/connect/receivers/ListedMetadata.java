package com.babelqueue.connect.receivers;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.model.dialect.BrokerDialect;
import com.babelqueue.connect.broker.model.dialect.Dialects;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Compares {@link BrokerDialect#metadataHeaders} with the metadata that a source gives its
 * deliveries.
 */
public final class ListedMetadata {
  private ListedMetadata() {}

  /**
   * Asserts that {@link BrokerDialect#metadataHeaders} lists exactly the source's metadata.
   *
   * @param metadata of messages that together set every field of the broker
   * @param unlisted the names that are left out on purpose, such as the delivery count, which sinks
   *     know from its {@code AttemptsRule}
   */
  public static void assertMatches(String broker, List<NativeHeader> metadata, String... unlisted) {
    Set<String> written = new TreeSet<>();
    metadata.forEach(header -> written.add(header.name()));
    Set<String> expected = new TreeSet<>(List.of(unlisted));
    Dialects.withPrefix(broker).ifPresent(dialect -> expected.addAll(dialect.metadataHeaders()));
    assertThat(written)
        .as(
            "the metadata of the %s source. Sinks pass on a header that its dialect lacks, and"
                + " drop one that it lists",
            broker)
        .containsExactlyInAnyOrderElementsOf(expected);
  }
}
