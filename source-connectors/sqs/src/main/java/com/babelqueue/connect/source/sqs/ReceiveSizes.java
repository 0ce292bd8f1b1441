package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.broker.retry.AdaptiveTimeout;
import com.babelqueue.connect.broker.sqs.LinkCapacity;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Says how many messages a receive may ask for, so that the responses fit the {@link LinkCapacity}.
 * SQS takes no limit in bytes, so it goes by each queue's last response. That limits the calls too,
 * since a queue gets more of them only while they bring ten messages. Thread-safe.
 */
final class ReceiveSizes {
  /** What any call may ask for, so that a queue of large messages starves none of small ones. */
  private static final long LEAST_BYTES = 16 * 1024;

  private final LinkCapacity link;
  private final AdaptiveTimeout timeout;

  /** By queue. */
  private final Map<String, Response> last = new ConcurrentHashMap<>();

  /**
   * @param each the bytes of a message
   * @param available how many messages the next call is likely to find
   */
  private record Response(long each, int available) {}

  ReceiveSizes(LinkCapacity link, AdaptiveTimeout timeout) {
    this.link = link;
    this.timeout = timeout;
  }

  /** How many of the wanted messages fit now; at least one. */
  int fitting(String queue, int wanted) {
    Response known = last.get(queue);
    if (known == null) {
      // Ten large ones might never arrive in time, and each attempt counts as a receive.
      return timeout.factor() > 1 ? 1 : wanted;
    }
    return (int) Math.max(1, Math.min(wanted, Math.max(LEAST_BYTES, link.free()) / known.each()));
  }

  /** A call for so many messages begins. */
  LinkCapacity.Transfer begin(String queue, int count) {
    Response known = last.get(queue);
    return link.begin(known == null ? 0 : known.each() * Math.min(count, known.available()));
  }

  /** A response has brought messages; it is full if the call asked for no more. */
  void arrived(String queue, int messages, long bytes, boolean full) {
    last.put(
        queue, new Response(Math.max(1, bytes / messages), full ? Integer.MAX_VALUE : messages));
  }
}
