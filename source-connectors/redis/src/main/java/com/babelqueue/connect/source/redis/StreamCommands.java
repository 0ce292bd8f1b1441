package com.babelqueue.connect.source.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.redis.HashSlots;
import com.babelqueue.connect.broker.redis.StreamEntry;
import java.util.List;
import java.util.stream.Stream;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Protocol.Command;

/**
 * Builds the commands of one consumer in a stream's group. Immutable.
 *
 * @param keys the stream and its dead-letter stream; the processing list is not used
 * @param consumer the consumer's name
 */
record StreamCommands(QueueLists keys, String group, String consumer) {
  /**
   * The script that counts the entries that were deleted before delivery to the group (needs Redis
   * 7). It marks them as read, so that they are counted once. It also returns the group's last
   * delivered id. {@link #requireStream} passes an empty group name to skip XINFO STREAM, which
   * copies the first and last entry however large they are.
   */
  private static final byte[] COUNT_DELETED =
      """
      local function fields(reply)
        local all = {}
        for i = 1, #reply, 2 do all[reply[i]] = reply[i + 1] end
        return all
      end
      for _, reply in ipairs(redis.call('XINFO', 'GROUPS', KEYS[1])) do
        local group = fields(reply)
        if group['name'] == ARGV[1] then
          local stream = fields(redis.call('XINFO', 'STREAM', KEYS[1]))
          local added = stream['entries-added']
          local last, lost = group['last-delivered-id'], 0
          local deleted = added and added - stream['length']
          local known = group['entries-read']
          local read = known or group['lag'] and added - group['lag']
          if read and (not known or read < deleted) then
            redis.call('XGROUP', 'SETID', KEYS[1], ARGV[1], last, 'ENTRIESREAD', math.max(read, deleted))
            lost = math.max(0, deleted - read)
          end
          return {lost, last}
        end
      end
      return {0, '0-0'}
      """
          .getBytes(UTF_8);

  /**
   * A script fragment that collects entries up to a byte limit, returning only the size of an
   * oversized one. The arguments are group, consumer, byte limit and largest size.
   */
  private static final String COLLECT =
      """
      local entries, bytes, largest = {}, tonumber(ARGV[4]), tonumber(ARGV[5])
      local function collect(entry)
        local size = 0
        for _, part in ipairs(entry[2]) do size = size + #part end
        entries[#entries + 1] = size > largest and {entry[1], size} or entry
        bytes = bytes - size
      end
      """;

  private static final byte[] READ =
      Fence.guarded(
          COLLECT
              + """
              while #entries < tonumber(ARGV[6]) and bytes > 0 do
                local read = redis.pcall(
                  'XREADGROUP', 'GROUP', ARGV[2], ARGV[3], 'COUNT', 1, 'STREAMS', KEYS[2], '>')
                if failed(read) then return read end
                if not read or not read[1] then break end
                collect(read[1][2][1])
              end
              return entries
              """);

  /**
   * The script that claims entries, and also returns how many ids it tried. Redis 6.2 returns null
   * for a deleted entry.
   */
  private static final byte[] CLAIM =
      Fence.guarded(
          COLLECT
              + """
              local i = 7
              while i <= #ARGV and bytes > 0 do
                local claimed = redis.pcall('XCLAIM', KEYS[2], ARGV[2], ARGV[3], ARGV[6], ARGV[i])
                if failed(claimed) then return claimed end
                if claimed[1] then collect(claimed[1]) end
                i = i + 1
              end
              return {i - 7, entries}
              """);

  private static final byte[] COPY =
      Fence.guarded(
          """
          local entry = redis.call('XRANGE', KEYS[2], ARGV[2], ARGV[2])[1]
          return entry and redis.pcall('XADD', KEYS[3], '*', unpack(entry[2]))
          """);

  /**
   * The script that acknowledges entries and deletes those that no group needs any more. If the
   * stream has other groups, an entry may have to wait for their acknowledgements. The third key
   * holds the id of the first such entry, from which later calls continue deleting. Those calls
   * never delete entries before that id, since they may not be in Kafka.
   */
  private static final byte[] ACKNOWLEDGE_AND_DELETE =
      Fence.guarded(
          """
          local function before(a, b)
            local function padded(id)
              return (id:gsub('%d+', function(n) return string.rep('0', 20 - #n) .. n end))
            end
            return padded(a) < padded(b)
          end
          local groups = redis.pcall('XINFO', 'GROUPS', KEYS[2])
          if failed(groups) then return groups end
          local stored = redis.pcall('GET', KEYS[3])
          if failed(stored) then return stored end
          local from = stored
          for i = 3, #ARGV do
            if redis.call('XACK', KEYS[2], ARGV[2], ARGV[i]) == 1 then
              if #groups == 1 then
                redis.call('XDEL', KEYS[2], ARGV[i])
              elseif not from or before(ARGV[i], from) then
                from = ARGV[i]
              end
            end
          end
          if not from then return 0 end
          local delivered, pending
          for _, reply in ipairs(groups) do
            local group = {}
            for i = 1, #reply, 2 do group[reply[i]] = reply[i + 1] end
            local last = group['last-delivered-id']
            local oldest = redis.call('XPENDING', KEYS[2], group['name'])[2]
            if not delivered or before(last, delivered) then delivered = last end
            if oldest and (not pending or before(oldest, pending)) then pending = oldest end
          end
          for _ = 1, delivered and 1000 + #ARGV or 0 do
            local entry = redis.call('XRANGE', KEYS[2], from, delivered, 'COUNT', 1)[1]
            if not entry or (pending and not before(entry[1], pending)) then break end
            from = entry[1]
            redis.call('XDEL', KEYS[2], from)
          end
          if from ~= stored then redis.call('SET', KEYS[3], from) end
          return 0
          """);

  /** An invalid entry id, used to test permissions without changing anything. */
  private static final String NO_ID = "none";

  /**
   * Returns the commands that the task needs, in forms that change nothing, to test the
   * permissions.
   */
  List<CommandArguments> harmless(boolean rejects, boolean deletes) {
    List<String> none = List.of(NO_ID);
    Stream<CommandArguments> reading =
        Stream.of(
            pending("-", "+", 1),
            create(NO_ID),
            read(1, "STREAMS", key(), NO_ID),
            claim(0, none),
            acknowledge(none),
            entry(NO_ID),
            requireStream());
    Stream<CommandArguments> rejecting =
        Stream.of(
            of(Command.XLEN, keys.deadLetterKey()),
            of(Command.XADD, keys.deadLetterKey(), NO_ID, "a", "b"));
    Stream<CommandArguments> deleting =
        Stream.of(
            of(Command.XDEL, key(), NO_ID),
            of(Command.GET, undeletedKey()),
            of(Command.SET, undeletedKey(), NO_ID, "PX", NO_ID));
    return Stream.concat(
            rejects ? Stream.concat(reading, rejecting) : reading,
            deletes ? deleting : Stream.empty())
        .toList();
  }

  /** Creates the group, and the stream if it is missing. */
  CommandArguments create(String start) {
    return of(Command.XGROUP, "CREATE", key(), group, start, "MKSTREAM");
  }

  CommandArguments createGroup(String start) {
    return of(Command.XGROUP, "CREATE", key(), group, start);
  }

  /**
   * Returns a command that fails unless the key holds a stream. It works even on a server that is
   * out of memory.
   */
  CommandArguments requireStream() {
    return countDeleted("");
  }

  CommandArguments consumers() {
    return of(Command.XINFO, "CONSUMERS", key(), group);
  }

  /**
   * Adds a consumer by an empty XREADGROUP, which unlike CREATECONSUMER needs no further
   * permission. NOACK makes the server replicate and persist the new consumer.
   */
  CommandArguments addConsumer(String name) {
    return of(Command.XREADGROUP, "GROUP", group, name, "NOACK", "STREAMS", key(), "0");
  }

  CommandArguments pending(Object... range) {
    return of(Command.XPENDING, key(), group).addObjects(range);
  }

  CommandArguments read(int count, Object... from) {
    return of(Command.XREADGROUP, "GROUP", group, consumer, "COUNT", count).addObjects(from);
  }

  /** Reads new entries, up to a count and a byte limit. */
  CommandArguments readNew(Fence fence, int count, long bytes, long largest) {
    return fence.script(READ, List.of(key())).addObjects(group, consumer, bytes, largest, count);
  }

  /** Claims entries that have been idle for this many ms, up to a byte limit. */
  CommandArguments takeOver(Fence fence, long idle, List<String> ids, long bytes, long largest) {
    return fence
        .script(CLAIM, List.of(key()))
        .addObjects(group, consumer, bytes, largest, idle)
        .addObjects(ids);
  }

  /** Reads the entry after an id, without affecting the group. */
  CommandArguments peek(String id, Object... options) {
    return of(Command.XREAD, "COUNT", 1).addObjects(options).addObjects("STREAMS", key(), id);
  }

  private CommandArguments claim(long idle, List<String> ids) {
    return of(Command.XCLAIM, key(), group, consumer, idle).addObjects(ids);
  }

  /** Resets the entries' idle time, without counting a delivery. */
  CommandArguments renew(List<String> ids) {
    return claim(0, ids).add("JUSTID");
  }

  /** Releases entries, so that any consumer can claim them at once, whatever its idle threshold. */
  CommandArguments release(List<String> ids) {
    return claim(0, ids).addObjects("TIME", 0, "JUSTID");
  }

  CommandArguments acknowledge(List<String> ids) {
    return of(Command.XACK, key(), group).addObjects(ids);
  }

  CommandArguments deadLetter(Fence fence, StreamEntry entry) {
    byte[] target = keys.deadLetterKey();
    return entry.isSkipped()
        ? fence.script(COPY, List.of(key(), target)).add(entry.id())
        : fence.guard(of(Command.XADD, target, "*").addObjects(entry.fields()), target);
  }

  /**
   * Acknowledges and deletes entries; without ids, deletes those that other groups have since
   * acknowledged.
   */
  CommandArguments acknowledgeAndDelete(Fence fence, List<String> ids) {
    return fence
        .script(ACKNOWLEDGE_AND_DELETE, List.of(key(), undeletedKey()))
        .add(group)
        .addObjects(ids);
  }

  private byte[] undeletedKey() {
    return (HashSlots.tagged(keys.queue()) + ":undeleted:" + group).getBytes(UTF_8);
  }

  CommandArguments entry(String id) {
    return of(Command.XRANGE, key(), id, id);
  }

  CommandArguments next(String id) {
    return of(Command.XRANGE, key(), "(" + id, "+", "COUNT", 1);
  }

  /** Queries how many entries were deleted before delivery, and the last delivered id. */
  CommandArguments countDeleted() {
    return countDeleted(group);
  }

  private CommandArguments countDeleted(String ofGroup) {
    return of(Command.EVAL, COUNT_DELETED, 1, key(), ofGroup);
  }

  byte[] key() {
    return keys.queueKey();
  }

  private static CommandArguments of(Command command, Object... arguments) {
    return new CommandArguments(command).addObjects(arguments);
  }
}
