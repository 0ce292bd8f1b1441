package com.babelqueue.connect.source.redis;

import com.babelqueue.connect.broker.redis.ListEnd;
import com.babelqueue.connect.broker.redis.internal.SkippedValue;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.Response;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Moves given elements from one list to another in one round trip. Uses a script, or a transaction
 * if the {@link Fence} is inactive.
 *
 * <p>A Redis transaction has no conditions and no rollback. So partial moves are undone afterwards.
 * An element that was not in the source is removed from the target, and an element whose push
 * failed returns to the source's tail. Used by one thread.
 */
final class ListMove {
  /**
   * The script that moves elements. It pushes first, so that a refusal loses nothing. An element
   * too large to load is found by its size. If that element is the oldest, as is usual, it is moved
   * with LMOVE, which avoids replicating its bytes.
   *
   * <p>An out-of-memory server refuses a move unless the script has already written. So the script
   * retries after an LREM that finds nothing, which counts as a write.
   */
  private static final byte[] SCRIPT =
      Fence.guarded(
          """
          local found, head, side = {}, ARGV[3], ARGV[4]
          local push, pushedAt = 'RPUSH', -1
          if side == 'LEFT' then push, pushedAt = 'LPUSH', 1 end
          local function add(...)
            local reply = redis.pcall(...)
            if not (failed(reply) and reply.err:find('OOM')) then return reply end
            redis.pcall('LREM', KEYS[3], 1, 'no element of ' .. KEYS[1] .. ARGV[1])
            return redis.pcall(...)
          end
          for i = 5, #ARGV, 2 do
            local size, element = tonumber(ARGV[i]), ARGV[i + 1]
            local at, removed = 0, 0
            if size > 0 then
              repeat
                local index = head == 'LEFT' and at or -1 - at
                element, at = redis.call('LRANGE', KEYS[2], index, index)[1], at + 1
              until not element or #element == size
            end
            if element and at == 1 then
              local moved = add('LMOVE', KEYS[2], KEYS[3], head, side)
              if failed(moved) then return moved end
              removed = 1
            elseif element then
              local pushed = add(push, KEYS[3], element)
              if failed(pushed) then return pushed end
              removed = redis.pcall('LREM', KEYS[2], ARGV[2], element)
              if removed ~= 1 then redis.call('LREM', KEYS[3], pushedAt, element) end
              if failed(removed) then return removed end
            end
            found[#found + 1] = removed
          end
          return found
          """);

  private final Connection connection;
  private final byte[] source;
  private final ListEnd sourceHead;
  private final ListEnd searched;
  private final byte[] target;
  private final ListEnd pushed;

  private ListMove(
      Connection connection,
      byte[] source,
      ListEnd sourceHead,
      ListEnd searched,
      byte[] target,
      ListEnd pushed) {
    this.connection = connection;
    this.source = source;
    this.sourceHead = sourceHead;
    this.searched = searched;
    this.target = target;
    this.pushed = pushed;
  }

  /**
   * Returns a move that searches a processing list from its tail, and pushes to the queue's head.
   */
  static ListMove tailToHead(Connection connection, byte[] processing, byte[] queue, ListEnd head) {
    return new ListMove(connection, processing, ListEnd.LEFT, ListEnd.RIGHT, queue, head);
  }

  /**
   * Returns a move that searches the source from its head, and pushes to the target's right end.
   */
  static ListMove headToTail(Connection connection, byte[] source, ListEnd head, byte[] target) {
    return new ListMove(connection, source, head, head, target, ListEnd.RIGHT);
  }

  /**
   * Moves elements in order.
   *
   * @return for each element, whether it was in the source list and so was moved
   * @throws redis.clients.jedis.exceptions.JedisException if the server refuses, which loses no
   *     element, or is unavailable
   */
  List<Boolean> run(List<byte[]> elements, Fence fence) {
    if (!fence.isActive()) {
      List<byte[]> read = elements.stream().filter(element -> !SkippedValue.is(element)).toList();
      Iterator<Boolean> found = (read.isEmpty() ? List.<Boolean>of() : transact(read)).iterator();
      return elements.stream().map(element -> !SkippedValue.is(element) && found.next()).toList();
    }
    CommandArguments call =
        fence
            .script(SCRIPT, List.of(source, target))
            .add(searched.nearest())
            .add(sourceHead.direction())
            .add(pushed.direction());
    for (byte[] element : elements) {
      call.add(SkippedValue.is(element) ? SkippedValue.size(element) : 0L);
      call.add(SkippedValue.is(element) ? new byte[0] : element);
    }
    return ((List<?>) connection.executeCommand(call))
        .stream().map(removed -> (Long) removed > 0).toList();
  }

  private List<Boolean> transact(List<byte[]> elements) {
    Pipeline pipeline = new Pipeline(connection);
    List<Response<Object>> queued = new ArrayList<>(elements.size() + 2);
    queued.add(pipeline.sendCommand(new CommandArguments(Command.MULTI)));
    for (byte[] element : elements) {
      queued.add(pipeline.sendCommand(remove(source, searched, element)));
    }
    queued.add(pipeline.sendCommand(push(target, pushed, elements)));
    Response<Object> executed = pipeline.sendCommand(new CommandArguments(Command.EXEC));
    pipeline.sync();
    // Throw a refused command's own error first; EXEC would only report the abort.
    queued.forEach(Response::get);
    return found(elements, (List<?>) executed.get());
  }

  private List<Boolean> found(List<byte[]> elements, List<?> replies) {
    List<Boolean> found = new ArrayList<>(elements.size());
    for (int i = 0; i < elements.size(); i++) {
      found.add(replies.get(i) instanceof Long removed && removed > 0);
    }
    for (Object reply : replies) {
      if (reply instanceof JedisDataException refusal) {
        restore(elements, found);
        throw refusal;
      }
    }
    Pipeline pipeline = new Pipeline(connection);
    for (int i = 0; i < elements.size(); i++) {
      if (!found.get(i)) {
        pipeline.sendCommand(remove(target, pushed, elements.get(i)));
      }
    }
    pipeline.sync();
    return found;
  }

  private static CommandArguments remove(byte[] list, ListEnd from, byte[] element) {
    return new CommandArguments(Command.LREM).add(list).add(from.nearest()).add(element);
  }

  private void restore(List<byte[]> elements, List<Boolean> found) {
    List<byte[]> gone = new ArrayList<>(elements.size());
    for (int i = 0; i < elements.size(); i++) {
      if (found.get(i)) {
        gone.add(elements.get(i));
      }
    }
    if (!gone.isEmpty()) {
      Pipeline pipeline = new Pipeline(connection);
      pipeline.sendCommand(push(source, sourceHead.opposite(), gone));
      pipeline.sync();
    }
  }

  private static CommandArguments push(byte[] list, ListEnd end, List<byte[]> elements) {
    return new CommandArguments(end.push()).add(list).addObjects(elements);
  }
}
