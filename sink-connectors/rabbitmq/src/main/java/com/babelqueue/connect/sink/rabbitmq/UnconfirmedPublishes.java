package com.babelqueue.connect.sink.rabbitmq;

import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqHeaders;
import com.babelqueue.connect.broker.rabbitmq.RabbitMqProperties;
import com.babelqueue.connect.sink.Send;
import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Return;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Matches confirms and returns to the unconfirmed publishes of one channel.
 *
 * <p>A return has no sequence number, and the sink must not add one to the message. But returns
 * arrive in publishing order, each before its confirm. So the search starts after the last returned
 * publish, and compares exchange, routing key and body. If several publishes match, the one with
 * the most similar properties is chosen, since a headers exchange routes by them; fully equal
 * publishes are interchangeable. A returned message is unroutable, whether the broker then confirms
 * it positively (RabbitMQ) or negatively (Qpid).
 *
 * <p>Thread-safe: the task thread adds, and the client's thread delivers responses one at a time in
 * wire order. Outcomes are reported outside the lock.
 */
final class UnconfirmedPublishes {
  private final Object lock = new Object();

  /** Guarded by {@link #lock}. */
  private final NavigableMap<Long, Publish> publishes = new TreeMap<>();

  /** The sequence number of the last returned publish. Guarded by {@link #lock}. */
  private long lastReturned;

  /** Adds a publish that is about to be made. */
  void add(long sequence, Send send, Route route, BasicProperties properties) {
    synchronized (lock) {
      publishes.put(sequence, new Publish(send, route, properties));
    }
  }

  /**
   * Finds the publish of a returned (unroutable) message, and marks it as returned.
   *
   * @return false if no unconfirmed publish matches
   */
  boolean returned(Return message) {
    synchronized (lock) {
      Map.Entry<Long, Publish> nearest = null;
      int fewest = Integer.MAX_VALUE;
      for (Map.Entry<Long, Publish> entry : publishes.tailMap(lastReturned, false).entrySet()) {
        // A plugin may have added a header, so choose the publish with the most similar properties,
        // even if they differ.
        int differences =
            entry.getValue().is(message)
                ? entry.getValue().differences(message.getProperties())
                : Integer.MAX_VALUE;
        if (differences < fewest) {
          nearest = entry;
          fewest = differences;
        }
        if (fewest == 0) {
          break;
        }
      }
      if (nearest == null) {
        return false;
      }
      nearest.getValue().returned = message.getReplyText();
      lastReturned = nearest.getKey();
      return true;
    }
  }

  /**
   * Handles a positive confirm.
   *
   * @param multiple whether it also covers all earlier publishes
   */
  void confirmed(long sequence, boolean multiple) {
    for (Publish publish : remove(sequence, multiple)) {
      if (!publish.reportReturn()) {
        publish.send.sent();
      }
    }
  }

  /**
   * Handles a negative confirm, from a queue that was full or could not store the message.
   *
   * @param multiple whether it also covers all earlier publishes
   */
  void refused(long sequence, boolean multiple) {
    for (Publish publish : remove(sequence, multiple)) {
      if (!publish.reportReturn()) {
        publish.send.refused(
            "nacked",
            "the queue is unavailable, or full with overflow reject-publish: "
                + publish.route.describe());
      }
    }
  }

  /**
   * Reports as unroutable the publishes that the broker's permission error names.
   *
   * @param errorText the broker's error text; see {@link
   *     com.babelqueue.connect.broker.rabbitmq.RabbitMqFailures#forbidden}
   * @return whether there were any
   */
  boolean forbidden(String errorText) {
    List<Publish> found = new ArrayList<>();
    synchronized (lock) {
      for (Publish publish : publishes.values()) {
        if (publish.route.isNamedIn(errorText)) {
          found.add(publish);
        }
      }
      publishes.values().removeAll(found);
    }
    found.forEach(publish -> publish.send.unroutable("forbidden", errorText));
    return !found.isEmpty();
  }

  /** Retries all remaining messages of a channel that closed while the connection stayed open. */
  void retry(String reason) {
    remove(Long.MAX_VALUE, true).forEach(publish -> publish.send.retry(reason));
  }

  private List<Publish> remove(long sequence, boolean multiple) {
    synchronized (lock) {
      if (!multiple) {
        Publish single = publishes.remove(sequence);
        return single == null ? List.of() : List.of(single);
      }
      Collection<Publish> upTo = publishes.headMap(sequence, true).values();
      List<Publish> removed = new ArrayList<>(upTo);
      upTo.clear();
      return removed;
    }
  }

  private static final class Publish {
    private final Send send;
    private final Route route;
    private final BasicProperties properties;

    /**
     * Why the message was returned, or null. Guarded by the lock until the publish is removed from
     * the map; the client's thread then reads it.
     */
    private @Nullable String returned;

    Publish(Send send, Route route, BasicProperties properties) {
      this.properties = properties;
      this.send = send;
      this.route = route;
    }

    boolean is(Return message) {
      return route.exchange().equals(message.getExchange())
          && route.routingKey().equals(message.getRoutingKey())
          && Arrays.equals(send.message().body(), message.getBody());
    }

    int differences(BasicProperties other) {
      Set<List<Object>> own = values(properties);
      Set<List<Object>> others = values(other);
      int shared = (int) own.stream().filter(others::contains).count();
      return own.size() + others.size() - 2 * shared;
    }

    /** Returns each property and header as a comparable name and value. */
    private static Set<List<Object>> values(BasicProperties properties) {
      Set<List<Object>> values = new HashSet<>();
      RabbitMqProperties.read(properties)
          .build()
          .forEach((property, value) -> values.add(List.of(property, NativeText.json(value))));
      for (NativeHeader header : RabbitMqHeaders.read(properties.getHeaders())) {
        Object value = header.value();
        values.add(
            value == null
                ? List.of(header.name())
                : List.of(
                    header.name(),
                    value instanceof Number || value instanceof byte[] ? value.getClass() : "",
                    NativeText.json(value)));
      }
      return values;
    }

    boolean reportReturn() {
      if (returned == null) {
        return false;
      }
      String detail = returned + ": " + route.describe();
      boolean toQueue = route.exchange().isEmpty();
      if (!route.returnIsFinal()) {
        String remedy =
            toQueue ? "" : "; bind a queue, or set " + RabbitMqSinkConfig.UNROUTABLE + "=drop";
        send.unroutable("no_route", detail + remedy);
      } else if (toQueue) {
        send.rejected("no_route", detail);
      } else {
        send.unrouted();
      }
      return true;
    }
  }
}
