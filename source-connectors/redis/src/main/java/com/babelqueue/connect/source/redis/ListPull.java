package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.broker.redis.LaravelQueue;
import com.babelqueue.connect.broker.redis.ListEnd;
import com.babelqueue.connect.broker.redis.RedisFailures;
import com.babelqueue.connect.broker.redis.internal.BoundedConnection;
import com.babelqueue.connect.broker.redis.internal.SkippedValue;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.args.ListDirection;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Moves elements from the head of a queue to the tail of a processing list (RED-2), many in one
 * round trip and each atomically.
 *
 * <p>Every round trip ends by reading the queue's length, so the next pull requests at most that
 * many elements, and blocks only on an empty queue. A moved element is in the processing list even
 * if the response is lost.
 *
 * <p>Redis cannot limit a request by bytes. So a pull starts with a few elements, and later pulls
 * estimate how many fit from recent sizes. With an active {@link Fence}, a script stops at the byte
 * limit; otherwise the excess elements are requeued unread.
 *
 * <p>A server refuses moves while it is out of memory, or migrating the lists' hash slot. Waiting
 * would not help: only consuming frees memory, and an interrupted migration never ends. So elements
 * are then read in place, and removed from the queue when settled ({@link UnmovedElements}). Used
 * by one thread at a time.
 */
final class ListPull {
  private static final Duration BLOCK = OpenConnections.BLOCK;

  private static final String BLOCK_SECONDS = Double.toString(BLOCK.toMillis() / 1000.0);

  /** How many elements to request before any element's size is known. */
  private static final int FIRST = 8;

  /** The script that moves elements up to a count and a byte limit. */
  private static final byte[] SCRIPT =
      Fence.guarded(
          """
          local moved, most, bytes = {}, tonumber(ARGV[2]), tonumber(ARGV[3])
          while #moved < most and bytes > 0 do
            local element = redis.pcall('LMOVE', KEYS[2], KEYS[3], ARGV[4], 'RIGHT')
            if failed(element) and #moved == 0 then return element end
            if not element or failed(element) then break end
            moved[#moved + 1], bytes = element, bytes - #element
          end
          return moved
          """);

  private final Fence fence;
  private final byte[] queue;
  private final byte[] processing;
  private final ListEnd head;
  private final long maxBytes;
  private final UnmovedElements unmoved;

  /** The queue's name if it is a Laravel queue; otherwise null. */
  private final @Nullable String laravelQueue;

  /** Elements already in the processing list; pulls return them first. */
  private final Deque<byte[]> left = new ArrayDeque<>();

  /** The queue's length when it was last read. */
  private long backlog;

  /** A copy of {@link #backlog} for other threads. */
  private volatile long waiting;

  /** The expected size of the next elements, in bytes; 0 before the first. */
  private long expectedSize;

  /**
   * @param maxBytes the byte limit of one pull; the last element may exceed it
   */
  ListPull(QueueLists lists, Fence fence, long maxBytes, UnmovedElements unmoved, boolean laravel) {
    this.fence = fence;
    this.queue = lists.queueKey();
    this.processing = lists.processingKey();
    this.head = lists.head();
    this.maxBytes = maxBytes;
    this.unmoved = unmoved;
    this.laravelQueue = laravel ? lists.queue() : null;
  }

  /**
   * Makes pulls first return these elements of the processing list. Call it before the first pull.
   */
  void deliverFirst(List<byte[]> elements) {
    left.addAll(elements);
  }

  boolean hasLeft() {
    return !left.isEmpty();
  }

  /**
   * Moves and returns the available elements.
   *
   * @param connection for exclusive use; responses may take {@link #BLOCK} longer than usual
   * @param max the most elements to move, at least 1
   * @param waits whether to wait up to {@link #BLOCK} for the first one
   * @return the elements in the queue's order; empty if none came in time
   * @throws redis.clients.jedis.exceptions.JedisException if the server refuses or is unavailable
   */
  List<byte[]> pull(BoundedConnection connection, int max, boolean waits)
      throws InterruptedException {
    List<byte[]> pulled = new ArrayList<>();
    while (!left.isEmpty() && pulled.size() < max) {
      pulled.add(left.removeFirst());
    }
    if (!pulled.isEmpty() || !unmoved.awaitNone(waits ? BLOCK : Duration.ZERO)) {
      return pulled;
    }
    try {
      if (laravelQueue != null) {
        connection.executeCommand(LaravelQueue.bringDue(laravelQueue));
      }
      if (backlog == 0) {
        moveFirst(connection, waits, pulled);
      }
      int more = (int) Math.min(backlog, Math.min(fitting(), max) - pulled.size());
      if (more > 0 && bytes(pulled) < maxBytes) {
        move(connection, more, pulled);
      }
    } catch (JedisDataException e) {
      if (!RedisFailures.cannotMove(e)) {
        throw e;
      }
      if (pulled.isEmpty()) {
        pulled.addAll(read(connection, Math.min(fitting(), max), waits));
      }
    }
    pulled.stream().mapToLong(element -> element.length).max().ifPresent(this::expect);
    return pulled;
  }

  /** How many elements the queue had after the last move. Any thread. */
  long waiting() {
    return waiting;
  }

  private void expect(long largest) {
    expectedSize = Math.max(1, Math.max(largest, expectedSize / 2));
  }

  private int fitting() {
    return expectedSize == 0
        ? FIRST
        : (int) Math.max(1, Math.min(Integer.MAX_VALUE, maxBytes / expectedSize));
  }

  private static long bytes(List<byte[]> elements) {
    return elements.stream().mapToLong(element -> element.length).sum();
  }

  private void moveFirst(BoundedConnection connection, boolean waits, List<byte[]> pulled) {
    if (fence.isActive()) {
      moveByScript(connection, 1, waits, pulled);
      return;
    }
    if (!waits) {
      move(connection, 1, pulled);
      return;
    }
    connection.sendCommand(
        new CommandArguments(Command.BLMOVE)
            .add(queue)
            .add(processing)
            .add(head.direction())
            .add(ListDirection.RIGHT)
            .add(BLOCK_SECONDS));
    receive(connection, 1, pulled);
  }

  /**
   * Moves elements with the fenced script. A script cannot block, so waiting uses a BLMOVE of the
   * queue's head onto itself.
   */
  private void moveByScript(
      BoundedConnection connection, int count, boolean waits, List<byte[]> pulled) {
    List<Supplier<@Nullable Object>> readers = new ArrayList<>();
    if (waits) {
      connection.sendCommand(
          new CommandArguments(Command.BLMOVE)
              .addObjects(queue, queue, head.direction(), head.direction(), BLOCK_SECONDS));
      readers.add(connection::skimOne);
    }
    connection.sendCommand(
        fence
            .script(SCRIPT, List.of(queue, processing))
            .add(count)
            .add(maxBytes - bytes(pulled))
            .add(head.direction()));
    readers.add(() ->
        pulled.addAll(((List<?>) connection.getOne()).stream().map(byte[].class::cast).toList()));
    connection.sendCommand(new CommandArguments(Command.LLEN).add(queue));
    readers.add(() -> backlog = (Long) connection.getOne());
    Replies.read(readers);
    waiting = backlog;
  }

  private void move(BoundedConnection connection, int count, List<byte[]> pulled) {
    if (fence.isActive()) {
      moveByScript(connection, count, false, pulled);
      return;
    }
    for (int i = 0; i < count; i++) {
      connection.sendCommand(
          new CommandArguments(Command.LMOVE)
              .add(queue)
              .add(processing)
              .add(head.direction())
              .add(ListDirection.RIGHT));
    }
    receive(connection, count, pulled);
  }

  /**
   * Reads the moved elements one by one, since together they may exhaust the heap.
   *
   * @throws JedisDataException if the server refused a move; the earlier elements are in {@code
   *     pulled}
   */
  private void receive(BoundedConnection connection, int count, List<byte[]> pulled) {
    connection.sendCommand(new CommandArguments(Command.LLEN).add(queue));
    JedisDataException refusal = null;
    long bytes = 0;
    int surplus = 0;
    for (int i = 0; i < count; i++) {
      try {
        byte[] element = (byte[]) (surplus > 0 ? connection.skimOne() : connection.getOne());
        if (element == null) {
          // Another consumer emptied the queue first.
          continue;
        }
        bytes += element.length;
        if (surplus > 0 || (bytes > maxBytes && !pulled.isEmpty())) {
          expect(SkippedValue.size(element));
          surplus++;
        } else {
          pulled.add(element);
        }
      } catch (JedisDataException e) {
        refusal = e;
      }
    }
    backlog = (Long) connection.getOne();
    waiting = backlog;
    if (surplus > 0) {
      requeueSurplus(connection, surplus);
    }
    if (refusal != null) {
      throw refusal;
    }
  }

  /** Requeues the most recently moved elements, which are at the processing list's tail. */
  private void requeueSurplus(BoundedConnection connection, int count) {
    for (int i = 0; i < count; i++) {
      connection.sendCommand(
          new CommandArguments(Command.LMOVE)
              .add(processing)
              .add(queue)
              .add(ListDirection.RIGHT)
              .add(head.direction()));
    }
    try {
      Replies.read(count, connection::skimOne);
    } catch (JedisDataException e) {
      // Force a reconnect, since only recovery finds the elements that were not requeued.
      throw new JedisException(
          "requeuing elements from the processing list failed; they are recovered after a reconnect",
          e);
    }
    backlog += count;
  }

  private List<byte[]> read(Connection connection, int max, boolean waits)
      throws InterruptedException {
    List<byte[]> elements = new ArrayList<>();
    for (int at = 0; at < Math.min(max, FIRST) && bytes(elements) < maxBytes; at++) {
      List<?> range =
          (List<?>)
              connection.executeCommand(
                  new CommandArguments(Command.LRANGE)
                      .add(queue)
                      .add(head.index(at))
                      .add(head.index(at)));
      if (range.isEmpty()) {
        break;
      }
      elements.add((byte[]) range.get(0));
    }
    if (elements.isEmpty() && waits) {
      // Sleep, since the server refuses blocking moves too.
      Thread.sleep(BLOCK.toMillis());
    }
    unmoved.add(elements);
    return elements;
  }
}
