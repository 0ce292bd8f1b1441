package com.babelqueue.connect.sink.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.PartitionIds;
import com.babelqueue.connect.broker.redis.UncopiedArgument;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.sink.Send;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.exceptions.JedisConnectionException;

/**
 * Pushes all elements in one atomic script, optionally exactly once. For exactly-once, a separate
 * hash holds each partition's last pushed offset; the script pushes only later records and advances
 * that offset. So neither a crash, a retry nor a zombie task duplicates an element. Used by the
 * task thread.
 */
class OncePush extends ListPush {
  private static final EscapingLogger LOG = EscapingLogger.of(OncePush.class);

  /**
   * The Lua script that pushes the elements. Its arguments are the push command, the confirmed
   * offsets, and for each element its partition (empty without exactly-once), offset, argument
   * count and arguments. If the server has lost a confirmed offset, the script pushes nothing,
   * since a push would hide the gap from {@link OffsetAudit}. The script returns the number of
   * skipped elements. It returns errors rather than throwing them, since the text of thrown errors
   * varies by server version.
   */
  private static final byte[] SCRIPT =
      """
      for partition, confirmed in string.gmatch(ARGV[2], '(%S+)=(%d+)') do
        if tonumber(redis.call('HGET', KEYS[2], partition) or -1) < tonumber(confirmed) then
          return redis.error_reply('BEHIND the server has lost messages that it had confirmed')
        end
      end
      local reached, skipped, i = {}, 0, 3
      while i < #ARGV do
        local partition, offset, last = ARGV[i], tonumber(ARGV[i + 1]), i + 2 + ARGV[i + 2]
        if partition ~= '' and not reached[partition] then
          reached[partition] = tonumber(redis.call('HGET', KEYS[2], partition) or -1)
        end
        if partition == '' or offset > reached[partition] then
          local pushed = redis.pcall(ARGV[1], KEYS[1], unpack(ARGV, i + 3, last))
          if type(pushed) == 'table' then
            return pushed
          end
          if partition ~= '' then
            reached[partition] = offset
            redis.call('HSET', KEYS[2], partition, ARGV[i + 1])
          end
        else
          skipped = skipped + 1
        end
        i = last + 1
      end
      return skipped
      """
          .getBytes(UTF_8);

  private final String offsets;
  private final @Nullable Once once;

  /** The first and last offset in this push, by partition id. */
  private final Map<String, Span> spans = new HashMap<>();

  private final List<Element> added = new ArrayList<>();
  private int arguments;

  /**
   * Creates an empty push.
   *
   * @param offsets the key of the offsets hash, in the list's hash slot
   * @param once null without deduplication
   */
  OncePush(String list, Command push, String offsets, @Nullable Once once) {
    super(list, push);
    this.offsets = offsets;
    this.once = once;
  }

  @Override
  void add(Send send, byte[] element) throws BrokerException, InterruptedException {
    super.add(send, element);
    long offset = send.origin().offset();
    String partition = once == null ? "" : once.partitions().of(send.origin().partition(), offset);
    if (once != null) {
      ConfirmedOffsets confirmed = once.audit().of(send.origin().partition());
      if (confirmed != null) {
        spans.computeIfAbsent(partition, id -> new Span(confirmed, offset)).last = offset;
      }
    }
    List<byte[]> pushed = pushed(send, element);
    added.add(new Element(partition, offset, pushed));
    arguments += 3 + pushed.size();
  }

  /** Returns each element's command arguments; see {@link #pushed}. */
  List<List<byte[]>> allPushed() {
    return added.stream().map(Element::pushed).toList();
  }

  @Override
  int arguments() {
    return arguments;
  }

  @Override
  int argumentsOf(Send send, byte[] element) {
    return 3 + pushed(send, element).size();
  }

  /** Returns the arguments that follow the key in one element's command. */
  List<byte[]> pushed(Send send, byte[] element) {
    return List.of(element);
  }

  @Override
  CommandArguments command() {
    CommandArguments command =
        new CommandArguments(Command.EVAL)
            .add(SCRIPT)
            .add(once == null ? 1 : 2)
            .add(list().getBytes(UTF_8));
    if (once != null) {
      command.add(offsets.getBytes(UTF_8));
    }
    command.add(push().name()).add(expected());
    for (Element element : added) {
      command.add(element.partition()).add(element.offset()).add(element.pushed().size());
      UncopiedArgument.addAll(command, element.pushed());
    }
    return command;
  }

  private String expected() {
    StringJoiner expected = new StringJoiner(" ");
    spans.forEach((id, span) -> {
      long offset = span.confirmed.expected(id, list());
      if (offset >= 0) {
        expected.add(id + "=" + offset);
      }
    });
    return expected.toString();
  }

  @Override
  boolean read(Connection from) {
    // The script returns a number. Any other reply, such as QUEUED after a proxy refused an EXEC,
    // means that it did not run.
    if (!(from.getOne() instanceof Long skipped)) {
      throw new JedisConnectionException(
          "Redis did not run the exactly-once script; check whether a proxy refuses EXEC");
    }
    if (skipped > 0) {
      LOG.info("Skipped {} records as already sent to queue {}", skipped, list());
    }
    return true;
  }

  @Override
  void confirm() {
    if (once != null) {
      long now = once.audit().now();
      spans.forEach((id, span) -> span.confirmed.confirm(id, list(), span.first, span.last, now));
    }
    super.confirm();
  }

  record Once(PartitionIds partitions, OffsetAudit audit) {}

  private record Element(String partition, long offset, List<byte[]> pushed) {}

  /** The records of one partition in this push. */
  private static final class Span {
    final ConfirmedOffsets confirmed;
    final long first;
    long last;

    Span(ConfirmedOffsets confirmed, long first) {
      this.confirmed = confirmed;
      this.first = first;
    }
  }
}
