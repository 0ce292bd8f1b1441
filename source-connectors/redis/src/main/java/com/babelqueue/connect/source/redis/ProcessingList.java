package com.babelqueue.connect.source.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.redis.ListEnd;
import com.babelqueue.connect.broker.redis.RedisFailures;
import com.babelqueue.connect.broker.redis.ServerRules;
import com.babelqueue.connect.broker.redis.internal.BoundedConnection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.Response;
import redis.clients.jedis.args.ListDirection;
import redis.clients.jedis.exceptions.JedisAskDataException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Takes elements out of a task's processing list: deletes them, dead-letters them, or requeues them
 * at the head.
 *
 * <p>An element is found by its content (RED-3); equal elements are interchangeable. The search
 * starts at the nearer end, and scans at most the elements in flight, whatever the queue's length.
 * The scan stays short while messages are settled roughly in order, even if some stay unsettled.
 * Used by one thread at a time; every call is bounded by the connection's timeout.
 */
final class ProcessingList {
  /** The elements per transaction, which limits the server's busy time and a round trip's size. */
  private static final int CHUNK = 200;

  /** How many elements one script removes; each takes three arguments. */
  private static final int REMOVALS = ServerRules.MAX_MESSAGE_ARGUMENTS / 3;

  private static final byte[] SWEEP =
      Fence.guarded(
          """
          for moved = 0, ARGV[2] - 1 do
            local element = redis.pcall('LMOVE', KEYS[2], KEYS[3], 'RIGHT', ARGV[3])
            if failed(element) then return element end
            if not element then return moved end
          end
          return tonumber(ARGV[2])
          """);

  /**
   * The script that removes settled elements. The first argument is the settlement's number (see
   * {@link Fence}). The second is the number of the settlement that must already have run, if any.
   * Settlements must run in order, because the one number in the owner key confirms all lower
   * numbers too. Three arguments per element follow: key index, search direction and content. An
   * out-of-memory server stores the settlement's number only once the script has removed something.
   */
  private static final byte[] REMOVE =
      Fence.guarded(
          """
          if tonumber(ARGV[2]) <= tonumber(void) then
            return redis.error_reply('LATE the task has reconnected since this acknowledgement was sent')
          end
          if ARGV[3] ~= '' and settled ~= unknown and ARGV[3] ~= settled then
            return redis.error_reply('TRYAGAIN the acknowledgements before these were not recorded')
          end
          local removed = {}
          for i = 4, #ARGV, 3 do
            local count = redis.pcall('LREM', KEYS[tonumber(ARGV[i])], ARGV[i + 1], ARGV[i + 2])
            if failed(count) then return count end
            if i == 4 then
              settled = ARGV[2]
              own()
            end
            removed[#removed + 1] = count
          end
          return removed
          """);

  private final BoundedConnection connection;
  private final Fence fence;
  private final QueueLists lists;
  private final UnmovedElements unmoved;
  private final RedisFailures failures;
  private final byte[] queue;
  private final byte[] processing;
  private final byte[] deadLetter;

  ProcessingList(
      BoundedConnection connection,
      QueueLists lists,
      Fence fence,
      UnmovedElements unmoved,
      RedisFailures failures) {
    this.fence = fence;
    this.connection = connection;
    this.lists = lists;
    this.unmoved = unmoved;
    this.failures = failures;
    this.queue = lists.queueKey();
    this.processing = lists.processingKey();
    this.deadLetter = lists.deadLetterKey();
  }

  /**
   * Checks that the queue, processing and dead-letter keys are lists or missing.
   *
   * @param rejects whether the dead-letter list is ever used; if not, the user needs no permission
   *     for it
   * @throws BrokerException naming the setting whose key has another type
   */
  void requireLists(boolean rejects) throws BrokerException {
    Pipeline pipeline = new Pipeline(connection);
    Response<Long> work = pipeline.llen(queue);
    Response<Long> received = pipeline.llen(processing);
    Response<Long> rejected = rejects ? pipeline.llen(deadLetter) : received;
    sync(pipeline);
    require(work, lists.queue(), RedisSourceConfig.QUEUES.key());
    require(received, lists.processing(), RedisSourceConfig.PROCESSING_LIST.key());
    require(rejected, lists.deadLetter(), RedisSourceConfig.DEAD_LETTER_LIST.key());
  }

  /**
   * Checks that the user may receive and settle messages, without touching one. The server checks
   * permissions before syntax, so the test sends a malformed LMOVE. A valid LMOVE would copy and
   * send the first message, however large.
   *
   * @throws BrokerException naming the setting at fault
   */
  void requirePermissions() throws BrokerException {
    Pipeline pipeline = new Pipeline(connection);
    Response<Object> move =
        pipeline.sendCommand(
            new CommandArguments(Command.LMOVE)
                .addObjects(queue, queue, ListDirection.LEFT, "NOWHERE"));
    Response<Long> remove =
        pipeline.lrem(processing, 1, UUID.randomUUID().toString().getBytes(UTF_8));
    sync(pipeline);
    try {
      move.get();
    } catch (JedisDataException e) {
      BrokerException judged = failed("receiving from queue " + lists.queue(), e);
      boolean malformed = judged.isRetriable() && String.valueOf(e.getMessage()).startsWith("ERR");
      if (!malformed && !RedisFailures.cannotMove(e)) {
        throw judged;
      }
    }
    require(remove, lists.processing(), RedisSourceConfig.PROCESSING_LIST.key());
  }

  private void sync(Pipeline pipeline) throws BrokerException {
    try {
      pipeline.sync();
    } catch (JedisException e) {
      throw failed("checking the lists of queue " + lists.queue(), e);
    }
  }

  private void require(Response<Long> response, String list, String setting)
      throws BrokerException {
    try {
      length(response);
    } catch (JedisException e) {
      throw failures.ofKey(connection, list, "checking list " + list, setting, e);
    }
  }

  /**
   * Returns a list's length. A node that is migrating the slot responds with ASK for a missing
   * list.
   */
  private static long length(Response<Long> response) {
    try {
      return response.get();
    } catch (JedisAskDataException e) {
      return 0;
    }
  }

  /**
   * Requeues all elements at the head of the queue, in order, without reading them.
   *
   * @return how many elements were moved
   */
  long sweep() throws BrokerException {
    long moved = 0;
    try {
      Pipeline pipeline = new Pipeline(connection);
      Response<Long> length = pipeline.llen(processing);
      pipeline.sync();
      long left = length(length);
      while (left > 0) {
        moved += moveLast((int) Math.min(left, CHUNK));
        left -= CHUNK;
      }
      return moved;
    } catch (JedisException e) {
      throw failed("requeuing what was left in list " + lists.processing(), e);
    }
  }

  /**
   * Requeues the contents of the processing lists of tasks that no longer read the queue.
   *
   * @param formers lists that nobody reads any more; those that the user may not access are skipped
   * @return how many elements were moved
   */
  long sweep(List<QueueLists> formers) throws BrokerException {
    Pipeline pipeline = new Pipeline(connection);
    List<Response<Long>> lengths = new ArrayList<>(formers.size());
    formers.forEach(former -> lengths.add(pipeline.llen(former.processingKey())));
    sync(pipeline);
    long moved = 0;
    for (int i = 0; i < lengths.size(); i++) {
      if (holdsElements(lengths.get(i))) {
        moved += new ProcessingList(connection, formers.get(i), fence, unmoved, failures).sweep();
      }
    }
    return moved;
  }

  private static boolean holdsElements(Response<Long> length) {
    try {
      return length(length) > 0;
    } catch (JedisDataException e) {
      return false;
    }
  }

  private long moveLast(int count) {
    if (fence.isActive()) {
      return (Long)
          connection.executeCommand(
              fence
                  .script(SWEEP, List.of(processing, queue))
                  .add(count)
                  .add(lists.head().direction()));
    }
    for (int i = 0; i < count; i++) {
      connection.sendCommand(
          new CommandArguments(Command.LMOVE)
              .addObjects(processing, queue, ListDirection.RIGHT, lists.head().direction()));
    }
    return Replies.read(count, connection::skimOne).stream().filter(Objects::nonNull).count();
  }

  private List<byte[]> contents() throws BrokerException {
    List<byte[]> all = new ArrayList<>();
    try {
      int page;
      do {
        Pipeline pipeline = new Pipeline(connection);
        Response<List<byte[]>> elements =
            pipeline.lrange(processing, all.size(), all.size() + CHUNK - 1L);
        pipeline.sync();
        page = elements.get().size();
        all.addAll(elements.get());
      } while (page == CHUNK);
      return all;
    } catch (JedisAskDataException e) {
      return all;
    } catch (JedisException e) {
      throw failed("reading list " + lists.processing(), e);
    }
  }

  /**
   * Sends the removal of elements, to be pipelined with other commands.
   *
   * @param removals at least one
   * @return a reader of the responses: for each element, whether it was there
   */
  Supplier<List<Boolean>> remove(List<UnacknowledgedElements.Removal> removals) {
    List<Boolean> found = new ArrayList<>(removals.size());
    List<Supplier<@Nullable Object>> readers = new ArrayList<>();
    String previous = "";
    for (int from = 0; from < removals.size(); from += REMOVALS) {
      long settlement = fence.nextSettlement();
      Supplier<List<Boolean>> reader =
          remove(
              removals.subList(from, Math.min(from + REMOVALS, removals.size())),
              settlement,
              previous);
      readers.add(() -> found.addAll(reader.get()));
      previous = Fence.digits(settlement);
    }
    return () -> {
      try {
        Replies.read(readers);
      } finally {
        unmoved.settled();
      }
      return found;
    };
  }

  @SuppressWarnings("ReferenceEquality")
  private Supplier<List<Boolean>> remove(
      List<UnacknowledgedElements.Removal> removals, long settlement, String previous) {
    // Name only the keys in use: a node that is migrating the slot refuses a script with a missing
    // key.
    List<byte[]> keys = new ArrayList<>(2);
    List<Object> arguments = new ArrayList<>(List.of(Fence.digits(settlement), previous));
    for (UnacknowledgedElements.Removal removal : removals) {
      removal.sentIn(settlement);
      byte[] list = unmoved.take(removal.element()) ? queue : processing;
      int direction =
          (list == processing && removal.isFromTail() ? ListEnd.RIGHT : headOf(list)).nearest();
      if (fence.isActive()) {
        if (!keys.contains(list)) {
          keys.add(list);
        }
        Collections.addAll(arguments, 2 + keys.indexOf(list), direction, removal.element());
      } else {
        connection.sendCommand(
            new CommandArguments(Command.LREM).addObjects(list, direction, removal.element()));
      }
    }
    if (!fence.isActive()) {
      return () -> found(Replies.read(removals.size(), connection::getOne));
    }
    connection.sendCommand(fence.script(REMOVE, keys).addObjects(arguments));
    return () -> found((List<?>) connection.getOne());
  }

  @SuppressWarnings("ReferenceEquality")
  private ListEnd headOf(byte[] list) {
    return list == queue ? lists.head() : ListEnd.LEFT;
  }

  private static List<Boolean> found(List<?> counts) {
    return counts.stream().map(count -> (Long) Objects.requireNonNull(count) > 0).toList();
  }

  /**
   * Finishes the settlements that a lost connection interrupted, and returns how the list differs
   * from the task's state.
   */
  UnacknowledgedElements.Findings reconcile(UnacknowledgedElements own) throws BrokerException {
    UnacknowledgedElements.Findings findings = own.compare(contents(), fence.lastSettled());
    inChunks(findings.settled(), "settling messages", chunk -> remove(chunk).get());
    own.nothingInDoubt();
    return findings;
  }

  /**
   * Moves elements from the queue into this list again, after a failover rolled back their move.
   * Requires a fence, since a replaced task would also find its elements missing.
   */
  void moveAgain(List<byte[]> elements) throws BrokerException {
    if (fence.isActive()) {
      inChunks(
          elements.stream().filter(element -> !unmoved.has(element)).toList(),
          "recovering messages",
          chunk ->
              ListMove.headToTail(connection, queue, lists.head(), processing).run(chunk, fence));
    }
  }

  /**
   * Requeues elements at the head of the queue, in chunks.
   *
   * @param elements the newest first, so that the oldest ends at the head
   * @return for each element, whether it was found
   */
  List<Boolean> requeue(List<byte[]> elements) throws BrokerException {
    List<byte[]> moved = elements.stream().filter(element -> !unmoved.take(element)).toList();
    unmoved.settled();
    List<Boolean> found =
        inChunks(
            moved,
            "requeuing messages",
            chunk ->
                ListMove.tailToHead(connection, processing, queue, lists.head()).run(chunk, fence));
    return moved.size() == elements.size() ? found : Collections.nCopies(elements.size(), true);
  }

  /**
   * Moves elements to the tail of the dead-letter list.
   *
   * @param elements in the order in which they were received
   * @return for each element, whether it was found
   */
  List<Boolean> deadLetter(List<byte[]> elements) throws BrokerException {
    List<byte[]> inQueue = elements.stream().filter(unmoved::has).toList();
    List<byte[]> moved = elements.stream().filter(element -> !unmoved.take(element)).toList();
    try {
      List<Boolean> found = deadLetter(processing, moved);
      deadLetter(queue, inQueue);
      return inQueue.isEmpty() ? found : Collections.nCopies(elements.size(), true);
    } finally {
      unmoved.settled();
    }
  }

  private List<Boolean> deadLetter(byte[] from, List<byte[]> elements) throws BrokerException {
    return inChunks(
        elements,
        "moving messages to list " + lists.deadLetter(),
        chunk -> ListMove.headToTail(connection, from, headOf(from), deadLetter).run(chunk, fence));
  }

  private <T> List<Boolean> inChunks(
      List<T> elements, String doing, Function<List<T>, List<Boolean>> call)
      throws BrokerException {
    List<Boolean> found = new ArrayList<>(elements.size());
    try {
      for (int from = 0; from < elements.size(); from += CHUNK) {
        found.addAll(call.apply(elements.subList(from, Math.min(from + CHUNK, elements.size()))));
      }
      return found;
    } catch (JedisException e) {
      throw failed(doing + " of queue " + lists.queue(), e);
    }
  }

  private BrokerException failed(String doing, JedisException e) {
    return Fence.hasRefused(e)
        ? Fence.replaced(doing, e)
        : failures.inUse(doing, RedisSourceConfig.QUEUES.key(), e);
  }
}
