package com.babelqueue.connect.receivers;

import com.babelqueue.connect.contract.GoldenFile;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.offsets.MessageIdentity;
import java.util.List;

/** The digests under which exactly-once offsets list messages that have no unique broker id. */
public final class StoredDigests {
  private static final String WHY =
      """
      The digest of '%s' has changed, and that changes a stored format. Exactly-once offsets hold \
      digests of a message's body, headers and metadata, whatever headers.metadata says. After an \
      upgrade, a task would not recognize the messages in flight, and would write them twice. \
      Leave a new metadata field out of the digest in MessageContent, or add a version to \
      MessageIdentity. The delivery's metadata: %s\
      """;

  private StoredDigests() {}

  /** Asserts that the deliveries have the digests that the release gave to the named samples. */
  public static void assertUnchanged(List<String> samples, List<Delivery> deliveries) {
    GoldenFile golden = GoldenFile.of("content-digests");
    for (int i = 0; i < samples.size(); i++) {
      Delivery delivery = deliveries.get(i);
      try {
        golden.assertUnchanged(samples.get(i), MessageIdentity.of(delivery));
      } catch (AssertionError e) {
        throw new AssertionError(WHY.formatted(samples.get(i), delivery.metadata()), e);
      }
    }
  }
}
