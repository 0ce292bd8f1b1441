package com.babelqueue.connect.receivers;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.NativeHeader;
import com.babelqueue.connect.broker.message.MetadataHeaders;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Compares {@link MetadataHeaders} with the metadata that a source gives its deliveries. */
public final class ListedMetadata {
  private ListedMetadata() {}

  /**
   * Asserts that {@link MetadataHeaders} lists exactly the source's metadata.
   *
   * @param metadata of messages that together set every field of the broker
   * @param unlisted the names that are left out on purpose, such as the delivery count, which sinks
   *     know from its {@code AttemptsRule}
   */
  public static void assertMatches(String broker, List<NativeHeader> metadata, String... unlisted) {
    Set<String> written = new TreeSet<>();
    metadata.forEach(header -> written.add(header.name()));
    Set<String> expected = new TreeSet<>(List.of(unlisted));
    for (String name : MetadataHeaders.NAMES) {
      if (MetadataHeaders.isOf(broker, name)) {
        expected.add(name);
      }
    }
    assertThat(written)
        .as(
            "the metadata of the %s source. Sinks pass on a header that MetadataHeaders lacks, and"
                + " drop one that it lists",
            broker)
        .containsExactlyInAnyOrderElementsOf(expected);
  }
}
