package com.babelqueue.connect.source.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.redis.EntryFields;
import com.babelqueue.connect.broker.redis.RedisFailures;
import com.babelqueue.connect.broker.redis.StreamEntry;
import com.babelqueue.connect.broker.redis.internal.BoundedConnection;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.DeliveryBuilder;
import com.babelqueue.connect.source.NamedQueues;
import com.babelqueue.connect.source.redis.ReceivedEntries.Stage;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Receives from a stream as one consumer of its group: first idle pending entries, then new ones,
 * which keeps the stream's order.
 *
 * <p>A stream listed by name is created if missing. A stream matched by a wildcard is not created:
 * while it is missing, pulls return nothing, and a new stream under its key is read from its first
 * entry.
 *
 * <p>Used by one thread at a time.
 */
final class StreamPull {
  private static final EscapingLogger LOG = EscapingLogger.of(StreamPull.class);

  /** The most pending entries to list, or ids to settle, in one command. */
  private static final int PAGE = 1_000;

  /** The number of pulls between scans for idle pending entries, if the stream is never empty. */
  private static final int PULLS_BETWEEN_SCANS = 100;

  private static final String FIRST = "0";

  private final RedisSourceConfig config;
  private final StreamCommands commands;
  private final Fence fence;
  private final LongAdder deleted;
  private final Object settling;
  private final boolean matched;
  private final StreamOrigin origin;

  /**
   * The entries received from this key's current stream. Replaced under {@link #settling}; any
   * thread reads.
   */
  private volatile ReceivedEntries received = new ReceivedEntries();

  /** The id at which a new group starts if nothing was received. */
  private String start;

  /** Whether the group existed at the last check; always true for a stream listed by name. */
  private volatile boolean joined;

  /**
   * Whether the group was recreated at a position before entries in flight, which it then
   * redelivers.
   */
  private boolean rewound;

  /** Whether the task has joined this key's group before. */
  private boolean known;

  /** The cursor into the group's pending entries; null while no scan is running. */
  private @Nullable String position;

  private int pulls;

  /**
   * Whether the Redis user may run XREAD, which, unlike XREADGROUP, waits for entries without
   * changing the group.
   */
  private boolean peeks;

  /** The group's last delivered id, as of the latest pull. */
  private volatile String delivered = "0-0";

  /**
   * @param deleted counts entries that were deleted before anybody received them
   * @param settling the lock that serializes settlements
   * @param returned whether the task read this key earlier, and then stopped reading it
   */
  StreamPull(
      RedisSourceConfig config,
      QueueLists keys,
      Fence fence,
      LongAdder deleted,
      Object settling,
      boolean returned) {
    this.fence = fence;
    this.config = config;
    this.commands = config.streamCommands(keys);
    this.deleted = deleted;
    this.settling = settling;
    this.matched = NamedQueues.isMatch(config, keys.queue());
    this.origin = new StreamOrigin(commands);
    this.start = returned && matched ? FIRST : config.streamStart();
  }

  /**
   * Returns the commands that acknowledge entries. This method and the next three are thread-safe.
   */
  List<CommandArguments> acknowledge(List<String> ids) {
    return inPages(
        ids,
        page ->
            config.deletesEntries()
                ? commands.acknowledgeAndDelete(fence, page)
                : guard(commands.acknowledge(page)));
  }

  List<CommandArguments> release(List<String> ids) {
    return inPages(ids, page -> guard(commands.release(page)));
  }

  List<CommandArguments> renew(List<String> ids) {
    return inPages(ids, page -> guard(commands.renew(page)));
  }

  CommandArguments deadLetter(StreamEntry entry) {
    return commands.deadLetter(fence, entry);
  }

  private CommandArguments guard(CommandArguments command) {
    return fence.guard(command, commands.key());
  }

  private static List<CommandArguments> inPages(
      List<String> ids, Function<List<String>, CommandArguments> command) {
    List<CommandArguments> pages = new ArrayList<>();
    for (int from = 0; from < ids.size(); from += PAGE) {
      pages.add(command.apply(ids.subList(from, Math.min(ids.size(), from + PAGE))));
    }
    return pages;
  }

  ReceivedEntries received() {
    return received;
  }

  /** Whether an error only means that a stream found by a wildcard is gone. Any thread. */
  boolean isEnd(JedisDataException refusal) {
    return matched && StreamOrigin.isGone(refusal);
  }

  /**
   * Joins the group on new connections, creating it if missing. A deleted group is recreated at the
   * task's position.
   *
   * @throws redis.clients.jedis.exceptions.JedisException if the server refuses or is unavailable
   */
  void join(BoundedConnection connection) {
    join(connection, true);
  }

  /**
   * @param reconnected whether a reconnect discarded the entries that the engine had not taken
   */
  private void join(BoundedConnection connection, boolean reconnected) {
    delivered = "0-0";
    try {
      if (matched) {
        findGroup(connection);
      } else {
        createGroup(connection);
      }
      if (reconnected) {
        received.forget(Stage.RECEIVED);
      }
      resume(connection);
      joined = true;
    } catch (JedisDataException e) {
      if (!isEnd(e)) {
        throw e;
      }
      end();
    }
    known = true;
  }

  private void findGroup(BoundedConnection connection) {
    if (!hasGroup(connection)) {
      connection.executeCommand(commands.requireStream());
      // Check for a recreated stream first: after a lost connection, a newly created group would be
      // mistaken for the old group.
      if (known && !origin.isSame(connection)) {
        end();
      }
      known = true;
      rewound = received.resumeAfter() != null;
      createGroup(connection);
    }
    if (!start.equals(FIRST)) {
      origin.noteFirst(connection);
    }
    if (config.isExactlyOnce()) {
      origin.findTag(connection);
    }
  }

  private boolean hasGroup(BoundedConnection connection) {
    try {
      connection.executeCommand(commands.pending("-", "+", 1));
      return true;
    } catch (JedisDataException e) {
      if (!isEnd(e)) {
        throw e;
      }
      return false;
    }
  }

  private void createGroup(BoundedConnection connection) {
    String reached = received.resumeAfter();
    String from = Objects.requireNonNullElse(reached, start);
    try {
      connection.executeCommand(matched ? commands.createGroup(from) : commands.create(from));
      if (reached != null) {
        String stream = commands.keys().queue();
        LOG.warn(
            "The consumer group of stream {} was deleted; the task recreated it and continues after entry {}",
            stream,
            reached);
      }
    } catch (JedisDataException e) {
      // An out-of-memory server refuses XGROUP CREATE even if the group exists. Ignore that refusal
      // for a stream listed by name.
      if (!String.valueOf(e.getMessage()).startsWith("BUSYGROUP")
          && (matched || !RedisFailures.cannotMove(e))) {
        throw e;
      }
    }
  }

  /** Forgets the stream, so that its entries are not mistaken for those of a recreated stream. */
  private void end() {
    synchronized (settling) {
      deleted.add(received.count(Stage.RETURNED));
      received = new ReceivedEntries();
    }
    origin.end();
    start = FIRST;
    joined = false;
    rewound = false;
  }

  private void resume(BoundedConnection connection) {
    List<String> done = received.doubtful();
    acknowledge(done).forEach(connection::executeCommand);
    done.forEach(received::settled);
    releaseStrays(connection);
    try {
      connection.executeCommand(commands.peek("$"));
      peeks = true;
    } catch (JedisDataException e) {
      peeks = false;
    }
  }

  /**
   * Releases this consumer's pending entries that are not in flight in this task, so that they are
   * claimed again.
   */
  private void releaseStrays(BoundedConnection connection) {
    Set<String> strays = new LinkedHashSet<>();
    List<?> page;
    String from = "-";
    do {
      page =
          (List<?>)
              connection.executeCommand(commands.pending(from, "+", PAGE, commands.consumer()));
      for (Object entry : page) {
        from = "(" + id(entry);
        if (!received.has(id(entry))) {
          strays.add(id(entry));
        }
      }
    } while (page.size() == PAGE);
    for (CommandArguments command : release(List.copyOf(strays))) {
      ((List<?>) connection.executeCommand(command))
          .forEach(id -> strays.remove(new String((byte[]) id, UTF_8)));
    }
    countDeleted(connection, strays);
    position = "-";
  }

  private static String id(Object entry) {
    return new String((byte[]) ((List<?>) entry).get(0), UTF_8);
  }

  /**
   * Receives the available entries.
   *
   * @param max the most entries, at least 1
   * @param waits whether to wait up to {@link OpenConnections#BLOCK} for the first one
   * @throws redis.clients.jedis.exceptions.JedisException if the server refuses or is unavailable
   */
  List<Delivery> pull(BoundedConnection connection, int max, boolean waits)
      throws InterruptedException {
    List<Delivery> pulled = new ArrayList<>();
    if (!joined) {
      join(connection, false);
    }
    try {
      if (joined) {
        pull(connection, max, waits, pulled);
        if (matched && !pulled.isEmpty()) {
          origin.note(receipt(pulled.get(pulled.size() - 1)).entry());
        }
      } else if (waits) {
        // Sleep, since no command can block on a key of another type.
        Thread.sleep(OpenConnections.BLOCK.toMillis());
      }
    } catch (JedisDataException e) {
      if (!isEnd(e)) {
        throw e;
      }
      join(connection, false);
    }
    return pulled;
  }

  private void pull(BoundedConnection connection, int max, boolean waits, List<Delivery> pulled) {
    for (String from = position; from != null && pulled.isEmpty(); from = position) {
      takeOver(connection, from, max, pulled);
    }
    if (pulled.isEmpty()) {
      read(connection, max, waits, pulled);
      if (position == null && (pulled.isEmpty() || ++pulls % PULLS_BETWEEN_SCANS == 0)) {
        position = "-";
        if (config.deletesEntries()) {
          connection.executeCommand(commands.acknowledgeAndDelete(fence, List.of()));
        }
      }
    }
  }

  /** Returns the command that probes for idle pending entries, or for new ones. Any thread. */
  CommandArguments probe(boolean due) {
    return due && joined
        ? commands.pending("IDLE", config.claimIdle(), "-", "+", 1)
        : commands.next(delivered);
  }

  private void takeOver(BoundedConnection connection, String from, int max, List<Delivery> pulled) {
    List<?> page =
        (List<?>)
            connection.executeCommand(
                commands.pending("IDLE", config.claimIdle(), from, "+", PAGE));
    Map<String, Integer> deliveries = new LinkedHashMap<>();
    int seen = 0;
    for (; seen < page.size() && deliveries.size() < max; seen++) {
      String id = id(page.get(seen));
      position = "(" + id;
      if (!received.has(id)) {
        deliveries.put(id, ((Long) ((List<?>) page.get(seen)).get(3)).intValue() + 1);
      }
    }
    if (seen == page.size() && seen < PAGE) {
      position = null;
    }
    if (!deliveries.isEmpty()) {
      claim(connection, deliveries, pulled);
    }
    if (position == null) {
      received.forget(Stage.RETURNED);
    }
  }

  private void claim(
      BoundedConnection connection, Map<String, Integer> deliveries, List<Delivery> pulled) {
    List<String> ids = List.copyOf(deliveries.keySet());
    List<?> claimed =
        (List<?>)
            connection.executeCommand(
                commands.takeOver(
                    fence,
                    config.claimIdle(),
                    ids,
                    config.maxPullBytes(),
                    config.largestMessage()));
    int tried = ((Long) claimed.get(0)).intValue();
    if (tried < ids.size()) {
      position = ids.get(tried);
      ids.subList(tried, ids.size()).forEach(deliveries::remove);
    }
    for (Object reply : (List<?>) claimed.get(1)) {
      StreamEntry entry = StreamEntry.of(reply);
      received.add(entry.id());
      pulled.add(delivery(entry, Objects.requireNonNull(deliveries.remove(entry.id()))));
    }
    countDeleted(connection, deliveries.keySet());
  }

  /**
   * Counts and acknowledges pending entries that were deleted from the stream.
   *
   * @param missing the ids that could not be claimed: deleted, or claimed by another consumer first
   */
  private void countDeleted(BoundedConnection connection, Set<String> missing) {
    missing.forEach(id -> connection.sendCommand(commands.entry(id)));
    Iterator<@Nullable Object> replies =
        Replies.read(missing.size(), connection::skimOne).iterator();
    missing.removeIf(id -> !List.of().equals(replies.next()));
    if (!missing.isEmpty()) {
      deleted.add(missing.size());
      acknowledge(List.copyOf(missing)).forEach(connection::executeCommand);
    }
  }

  private void read(BoundedConnection connection, int max, boolean waits, List<Delivery> pulled) {
    long block = OpenConnections.BLOCK.toMillis();
    boolean waitsInGroup = waits && !peeks;
    if (waits && peeks) {
      connection.sendCommand(commands.peek(delivered, "BLOCK", block));
    }
    connection.sendCommand(commands.countDeleted());
    if (waitsInGroup) {
      connection.sendCommand(commands.read(1, "BLOCK", block, "STREAMS", commands.key(), ">"));
    }
    connection.sendCommand(
        commands.readNew(
            fence, waitsInGroup ? max - 1 : max, config.maxPullBytes(), config.largestMessage()));
    List<Supplier<@Nullable Object>> replies = new ArrayList<>();
    if (waits && peeks) {
      replies.add(connection::skimOne);
    }
    replies.add(() -> noteState((List<?>) connection.getOne()));
    if (waitsInGroup) {
      replies.add(() ->
          connection.getOne() instanceof List<?> streams
              ? take((List<?>) ((List<?>) streams.get(0)).get(1), pulled)
              : null);
    }
    replies.add(() -> take((List<?>) connection.getOne(), pulled));
    // The connection is reused after a stream is deleted, so no reply may be left unread.
    Replies.read(replies);
  }

  private List<?> noteState(List<?> state) {
    deleted.add((Long) state.get(0));
    delivered = new String((byte[]) state.get(1), UTF_8);
    return state;
  }

  private List<Delivery> take(List<?> replies, List<Delivery> pulled) {
    for (Object reply : replies) {
      StreamEntry entry = StreamEntry.of(reply);
      long size = entry.storedSize();
      delivered = entry.id();
      // With a wildcard, a repeated id may be a new entry: another client may have recreated the
      // stream and its group.
      if (received.add(entry.id()) || (matched && !rewound)) {
        pulled.add(
            delivery(
                size > config.largestMessage() ? StreamEntry.skipped(entry.id(), size) : entry, 1));
      }
    }
    return pulled;
  }

  /**
   * @param count the entry's delivery count, including this delivery
   */
  private Delivery delivery(StreamEntry entry, int count) {
    return Delivery.read(
        commands.keys().queue(),
        new Receipt(entry, received),
        RedisReceiver.ONLY_EPOCH,
        reading -> read(config, entry, count, reading.identity(entry.id() + origin.tag())));
  }

  static Receipt receipt(Delivery delivery) {
    return (Receipt) delivery.handle();
  }

  static void read(
      RedisSourceConfig config, StreamEntry entry, int count, DeliveryBuilder reading) {
    if (entry.isSkipped()) {
      reading.messageId(entry.id()).tooLarge(entry.storedSize());
      return;
    }
    byte[] body = entry.body(config.bodyField());
    reading
        .body(body)
        .messageId(entry.id())
        .deliveryCount(count)
        .redelivered(count > 1)
        .overhead(entry.size() - (body == null ? 0 : body.length))
        .metadata(List.of(new NativeHeader("redis.stream.id", entry.id())))
        .headers(entry.headers(config.bodyField()));
    if (body != null) {
      return;
    }
    List<NativeHeader> headers = new ArrayList<>(entry.mark());
    // A mark can be recognized only with the body for which the sink wrote it.
    if (headers.isEmpty() && config.messageFormat() == MessageFormat.BABELQUEUE) {
      reading.payloadInHeaders();
    } else {
      EntryFields fields = EntryFields.of(entry.withoutMark());
      headers.add(fields.layout());
      reading.body(fields.json().getBytes(UTF_8)).headers(headers);
    }
  }

  /**
   * A delivery's handle.
   *
   * @param stream identifies the stream that had the entry, since a later one may reuse its id
   */
  record Receipt(StreamEntry entry, ReceivedEntries stream) {}
}
