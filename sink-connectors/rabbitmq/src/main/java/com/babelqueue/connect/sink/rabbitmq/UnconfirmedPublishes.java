package com.babelqueue.connect.sink.rabbitmq;

import com.babelqueue.connect.broker.NativeHeader;
import com.babelqueue.connect.broker.NativeText;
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
 * What was published on one channel and not yet confirmed, by publish sequence number, and what the
 * broker says of it.
 *
 * <p>A return names no sequence number, and nothing may be added to the message to carry one. But a
 * channel handles publishes in their order: returns come in it too, and each before its confirm. So
 * a return belongs to the first publish behind the last returned one that has the same exchange,
 * routing key and body, and of several such to the one with the nearest properties, since a headers
 * exchange routes by these. Where two are the same in all of that, either stands for the other.
 * What was returned has no route, whether the broker then confirms it positively (RabbitMQ) or
 * negatively (Qpid).
 *
 * <p>Thread-safe: the task's thread adds, the client's thread brings what the broker says, one at a
 * time and in the order of the wire. Outcomes are reported without any lock held.
 */
final class UnconfirmedPublishes {
  private final Object lock = new Object();

  /** Guarded by {@link #lock}. */
  private final NavigableMap<Long, Publish> publishes = new TreeMap<>();

  /** The last publish that came back; guarded by {@link #lock}. */
  private long lastReturned;

  /** Adds a publish that is about to be made. */
  void add(long sequence, Send send, Route route, BasicProperties properties) {
    synchronized (lock) {
      publishes.put(sequence, new Publish(send, route, properties));
    }
  }

  /**
   * Takes a message that had no route.
   *
   * @return false when it is none of those unconfirmed
   */
  boolean returned(Return message) {
    synchronized (lock) {
      Map.Entry<Long, Publish> nearest = null;
      int fewest = Integer.MAX_VALUE;
      for (Map.Entry<Long, Publish> entry : publishes.tailMap(lastReturned, false).entrySet()) {
        // A plugin may have added a header, so the nearest one counts and not only an equal one.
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
   * Takes a positive confirm.
   *
   * @param multiple whether it is for all up to this one
   */
  void confirmed(long sequence, boolean multiple) {
    for (Publish publish : remove(sequence, multiple)) {
      if (!publish.reportReturn()) {
        publish.send.sent();
      }
    }
  }

  /**
   * Takes a negative confirm: a queue that was full or could not store it.
   *
   * @param multiple whether it is for all up to this one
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
   * Gives back the messages for which the broker has closed the channel, since the user may not
   * publish them now.
   *
   * @param said the broker's words, see {@link
   *     com.babelqueue.connect.broker.rabbitmq.RabbitMqFailures#forbidden}
   * @return whether there were any
   */
  boolean forbidden(String said) {
    List<Publish> found = new ArrayList<>();
    synchronized (lock) {
      for (Publish publish : publishes.values()) {
        if (publish.route.isNamedIn(said)) {
          found.add(publish);
        }
      }
      publishes.values().removeAll(found);
    }
    found.forEach(publish -> publish.send.unroutable("forbidden", said));
    return !found.isEmpty();
  }

  /** Gives back whatever is left on a channel that has ended, while the connection goes on. */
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

    /** Why it came back; null as long as it did not. Guarded by the lock, then the client's. */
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

    /** Each property and header with its name, in a form that can be compared. */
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
      if (route.mayBeDropped()) {
        send.unrouted();
      } else {
        String remedy =
            route.exchange().isEmpty()
                ? ""
                : "; bind a queue, or set " + RabbitMqSinkConfig.UNROUTABLE + "=drop";
        send.unroutable("no_route", returned + ": " + route.describe() + remedy);
      }
      return true;
    }
  }
}
