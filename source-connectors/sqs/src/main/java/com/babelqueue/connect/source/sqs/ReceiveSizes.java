package com.babelqueue.connect.source.sqs;

import com.babelqueue.connect.broker.retry.AdaptiveTimeout;
import com.babelqueue.connect.broker.sqs.LinkCapacity;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides how many messages a receive may ask for, so that the network can deliver the responses in
 * time ({@link LinkCapacity}). SQS accepts no limit in bytes, so sizes are estimated from each
 * queue's last response. Smaller requests also limit concurrency, since a queue gets more parallel
 * calls only while its calls return ten messages. Thread-safe.
 */
final class ReceiveSizes {
  /**
   * The response size, in bytes, that is always allowed, so that a queue of large messages cannot
   * starve others.
   */
  private static final long MIN_BYTES = 16 * 1024;

  private final LinkCapacity link;
  private final AdaptiveTimeout timeout;

  private final Map<String, Response> last = new ConcurrentHashMap<>();

  /**
   * An estimate from a response.
   *
   * @param each the average bytes of a message
   * @param available how many messages the next call is likely to find
   */
  private record Response(long each, int available) {}

  ReceiveSizes(LinkCapacity link, AdaptiveTimeout timeout) {
    this.link = link;
    this.timeout = timeout;
  }

  /** How many of the wanted messages the network can deliver in time; at least one. */
  int fitting(String queue, int wanted) {
    Response known = last.get(queue);
    if (known == null) {
      // After a timeout, ask for one message: ten large ones might never arrive in time, and each
      // attempt raises their receive count.
      return timeout.factor() > 1 ? 1 : wanted;
    }
    return (int) Math.max(1, Math.min(wanted, Math.max(MIN_BYTES, link.free()) / known.each()));
  }

  /** Starts the transfer of a call for {@code count} messages, with its expected size. */
  LinkCapacity.Transfer begin(String queue, int count) {
    Response known = last.get(queue);
    return link.begin(known == null ? 0 : known.each() * Math.min(count, known.available()));
  }

  void forget(String queue) {
    last.remove(queue);
  }

  /** Records a response with messages; {@code full} means as many as the call asked for. */
  void arrived(String queue, int messages, long bytes, boolean full) {
    last.put(
        queue, new Response(Math.max(1, bytes / messages), full ? Integer.MAX_VALUE : messages));
  }
}
