package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.Receiver;
import com.babelqueue.connect.source.Receiver.Unsettled;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The messages that one broker call settles. Owned by the engine's thread, and during the call by
 * the thread that makes it.
 */
final class SettlementBatch {
  enum Kind {
    ACCEPT("settled"),
    REJECT("rejected"),
    RELEASE("requeued");

    private final String done;

    Kind(String done) {
      this.done = done;
    }

    /** Returns the past participle for log lines. */
    @Override
    public String toString() {
      return done;
    }
  }

  private final Kind kind;
  private final String part;
  private final long due;
  private final List<InFlightMessage> messages = new ArrayList<>();

  /**
   * Whether the batch is claimed: by the thread that makes the call, or by the engine's thread to
   * cancel the call.
   */
  private final AtomicBoolean claimed = new AtomicBoolean();

  /**
   * The messages that the broker refused to settle. Written, like {@link #failure}, by the thread
   * that makes the call.
   */
  private List<Unsettled> unsettled = List.of();

  private @Nullable BrokerException failure;

  /**
   * Creates an empty batch.
   *
   * @param part what its messages have in common: the reason of a rejection, or their queue if a
   *     call settles only one queue's messages
   * @param due the ticker value at which the batch is sent even if not full
   */
  SettlementBatch(Kind kind, String part, long due) {
    this.kind = kind;
    this.part = part;
    this.due = due;
  }

  static String key(Kind kind, String part) {
    return kind + part;
  }

  String key() {
    return key(kind, part);
  }

  Kind kind() {
    return kind;
  }

  String part() {
    return part;
  }

  long due() {
    return due;
  }

  /** The messages, in the order in which their settlements were decided. */
  List<InFlightMessage> messages() {
    return messages;
  }

  boolean claim() {
    return claimed.compareAndSet(false, true);
  }

  void settle(Receiver receiver) {
    try {
      unsettled = call(receiver);
    } catch (BrokerException e) {
      failure = e;
    } catch (RuntimeException | Error e) {
      // A new connection often cures a client's unexpected exception.
      failure = BrokerException.outage("the client failed unexpectedly: " + e, e);
    }
  }

  private List<Unsettled> call(Receiver receiver) throws BrokerException {
    List<Delivery> deliveries = new ArrayList<>(messages.size());
    messages.forEach(message -> deliveries.add(message.delivery()));
    return switch (kind) {
      case ACCEPT -> receiver.accept(deliveries);
      case REJECT -> receiver.reject(deliveries, part);
      case RELEASE -> {
        Collections.reverse(deliveries);
        yield receiver.release(deliveries);
      }
    };
  }

  /** Passes on each message whose {@link Unsettled#retry} succeeds, on the retry's thread. */
  void afterRetry(Consumer<InFlightMessage> settled) {
    if (unsettled.isEmpty()) {
      return;
    }
    Map<Delivery, InFlightMessage> byDelivery = new HashMap<>();
    messages.forEach(message -> byDelivery.put(message.delivery(), message));
    for (Unsettled one : unsettled) {
      InFlightMessage message = byDelivery.get(one.delivery());
      CompletionStage<?> retry = one.retry();
      if (retry != null && message != null) {
        retry.thenRun(() -> settled.accept(message));
      }
    }
  }

  /** Why the whole call failed; null if it succeeded. */
  @Nullable BrokerException failure() {
    return failure;
  }

  /** The messages that the broker would not settle although the call succeeded. */
  List<Unsettled> unsettled() {
    return unsettled;
  }
}
