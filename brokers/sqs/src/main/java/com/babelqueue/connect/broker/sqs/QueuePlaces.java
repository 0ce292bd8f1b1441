package com.babelqueue.connect.broker.sqs;

import java.net.URI;
import java.util.Collection;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Finds the region and server of a connector's queues from their URLs and ARNs, and checks that all
 * queues have the same region and server. Stateless.
 */
final class QueuePlaces {
  private QueuePlaces() {}

  /**
   * Reports queues that one connector cannot reach together.
   *
   * @param problems receives the key at fault and a message
   */
  static void check(
      SqsSettings settings,
      Collection<SqsQueue> queues,
      String queueSetting,
      BiConsumer<String, String> problems) {
    if (regions(queues).distinct().count() > 1) {
      problems.accept(
          queueSetting, "the queues are in more than one region; use one connector per region");
    } else if (settings.endpoint().isEmpty() && servers(queues).count() > 1) {
      problems.accept(
          queueSetting, "the queue URLs name more than one server; use one connector per server");
    } else {
      String found = regions(queues).findFirst().orElse(null);
      if (found != null && !settings.region().orElse(found).equals(found)) {
        problems.accept(
            SqsSettings.REGION.key(),
            "the queues are in region " + found + "; use that region here, or remove this setting");
      }
    }
    String ofEndpoint =
        settings.endpoint().map(uri -> SqsQueue.regionOf(uri.getHost())).orElse(null);
    // The SDK treats fips-us-east-1 as us-east-1.
    if (ofEndpoint != null && !settings.region().orElse(ofEndpoint).contains(ofEndpoint)) {
      problems.accept(
          SqsSettings.REGION.key(),
          SqsSettings.ENDPOINT
              + " is in region "
              + ofEndpoint
              + "; use that region here, or remove this setting");
    }
  }

  /**
   * Returns the distinct servers of the queues that are given by URL. A null element stands for a
   * region's standard endpoint.
   */
  static Stream<URI> servers(Collection<SqsQueue> queues) {
    return queues.stream().filter(queue -> queue.url() != null).map(SqsQueue::server).distinct();
  }

  /** Returns the regions that the queues' URLs or ARNs name. */
  static Stream<String> regions(Collection<SqsQueue> queues) {
    return queues.stream().map(SqsQueue::region).filter(Objects::nonNull);
  }
}
