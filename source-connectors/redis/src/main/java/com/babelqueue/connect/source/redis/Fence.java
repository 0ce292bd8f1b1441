package com.babelqueue.connect.source.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.redis.HashSlots;
import com.babelqueue.connect.broker.redis.RedisFailures;
import com.babelqueue.connect.broker.redis.RedisMode;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Keeps a task that has been replaced from changing a queue, which it would do under the same
 * processing list or consumer name as its successor.
 *
 * <p>A key beside the queue holds {@code <token>:<heartbeat>}. The token is the time at which the
 * owner started, and each change is a script that first refuses a lower one. So the task that
 * started last wins, also where a failover has brought back an older value.
 *
 * <p>The heartbeat's last 15 digits are the number of the owner's last settlement that the server
 * carried out. After a lost connection nothing else tells an element that was not removed from an
 * equal one that was moved into the processing list since. The 15 digits before them are the number
 * of the last settlement that was sent before the claim. One that the network delivers later is
 * refused, since recovery has done its work and it would remove an equal new message.
 *
 * <p>Connect stops a replaced task within seconds. One that it leaves running is the only one, or
 * its clock is behind: it takes the queue back when the heartbeat has stopped for {@link #SILENCE}.
 *
 * <p>The engine's thread claims, while no other thread uses this; any thread makes scripts.
 */
final class Fence {
  static final Duration SILENCE = Duration.ofSeconds(15);

  private static final long HEARTBEAT_MILLIS = SILENCE.toMillis() / 5;

  /** An owner that runs has a heartbeat within this time, even if it waits for messages. */
  static final long LONGEST_GAP_MILLIS = HEARTBEAT_MILLIS + 2 * OpenConnections.BLOCK.toMillis();

  private static final Pattern VALUE = Pattern.compile("\\d+:(\\d{1,15})\\d{30}");
  private static final String FENCED = "FENCED ";

  /** A script cannot pass more arguments to one command. */
  private static final int MOST_ARGUMENTS = 7_000;

  /** The key expires after a week without a heartbeat, so that a deleted connector leaves none. */
  private static final String GUARD =
      """
      local unknown = string.rep('9', 15)
      local void, settled = string.rep('0', 15), unknown
      local function own()
        return redis.pcall('SET', KEYS[1], ARGV[1] .. void .. settled, 'PX', 604800000)
      end
      local function failed(reply) return type(reply) == 'table' and reply.err end
      if ARGV[1] ~= '' then
        local owner = redis.pcall('GET', KEYS[1]) or ''
        if failed(owner) then return owner end
        if owner:match('^%d+') == ARGV[1]:match('^%d+') then
          void, settled = owner:sub(-30, -16), owner:sub(-15)
        end
        if owner ~= ARGV[1] .. void .. settled then
          if (tonumber(owner:match('^%d+')) or 0) > tonumber(ARGV[1]:match('^%d+')) then
            return redis.error_reply('FENCED ' .. owner)
          end
          own()
        end
      end
      """;

  /**
   * A server without memory takes the key with the first script after it has some again. One that
   * has lost the key may have carried out every settlement so far.
   */
  private static final byte[] CLAIM =
      guarded(
          """
          if settled == unknown then settled = ARGV[2] end
          void = ARGV[2]
          local set = own()
          if failed(set) and not set.err:find('OOM') then return set end
          return tonumber(settled)
          """);

  private static final byte[] CALL = guarded("return redis.pcall(unpack(ARGV, 2))");

  private final String queue;
  private final String key;
  private final boolean reachable;
  private final Clock clock;

  private volatile long token;
  private volatile boolean active;

  /** Counted by the thread that settles, and by those that recover after a claim. */
  private final AtomicLong settlements = new AtomicLong();

  /** No later settlement was carried out, as of the last claim. */
  private volatile long lastSettled;

  /** The other owner's value, and when it was first seen; null while this task is the owner. */
  private @Nullable String other;

  private Instant otherSince = Instant.EPOCH;

  /**
   * Makes one that guards nothing until it is claimed.
   *
   * @param started when the task started
   */
  Fence(RedisSourceConfig config, QueueLists lists, Instant started, Clock clock) {
    this.queue = lists.queue();
    this.key = config.ownerKey(lists);
    this.reachable =
        config.redis().mode() != RedisMode.CLUSTER || HashSlots.same(List.of(queue, key));
    this.clock = clock;
    this.token = ChronoUnit.MICROS.between(Instant.EPOCH, started);
  }

  /** A script for {@link #script}; its own keys and arguments begin with the second. */
  static byte[] guarded(String body) {
    return (GUARD + body).getBytes(UTF_8);
  }

  /** At most how many ms ago the owner with this value was last heard of; empty for no owner. */
  static Optional<Long> silence(@Nullable String value, Clock clock) {
    Matcher parts = VALUE.matcher(String.valueOf(value));
    return parts.matches()
        ? Optional.of(
            Math.max(0, clock.millis() - Long.parseLong(parts.group(1)) * HEARTBEAT_MILLIS))
        : Optional.empty();
  }

  /** Whether a script was refused because another task owns the queue. */
  static boolean hasRefused(Throwable failure) {
    return failure instanceof JedisDataException
        && String.valueOf(failure.getMessage()).startsWith(FENCED);
  }

  /** The outage that a replaced task is in. */
  static BrokerException replaced(String doing, Throwable refusal) {
    return BrokerException.outage(
        doing
            + ": this task was replaced by a newer one and leaves the queue to it. If this lasts,"
            + " another connector of the same name reads the queue; rename one of them",
        refusal);
  }

  /** Asks for the queue, over each new connection; {@link #awaitClaim} reads the response. */
  void sendClaim(Connection connection) {
    active = true;
    lastSettled = settlements.get();
    connection.sendCommand(
        script(CLAIM, reachable ? List.of() : List.of(queue.getBytes(UTF_8)))
            .add(digits(lastSettled)));
  }

  /**
   * Reads the response to a claim.
   *
   * @return why the queue is read without a fence until the next claim; null when it has one
   * @throws BrokerException an outage, also while another task owns the queue
   */
  @Nullable String awaitClaim(Connection connection, RedisFailures failures)
      throws BrokerException {
    String doing = "opening queue " + queue;
    try {
      lastSettled = (Long) connection.getOne();
      other = null;
      return null;
    } catch (JedisDataException e) {
      String said = String.valueOf(e.getMessage());
      if (hasRefused(e)) {
        noteOwner(said.substring(FENCED.length()));
        throw replaced(doing, e);
      }
      BrokerException judged = failures.inUse(doing, RedisSourceConfig.QUEUES.key(), e);
      if (judged.isRetriable() && !RedisFailures.cannotMove(e) && !said.startsWith("ERR")) {
        throw judged;
      }
      active = false;
      return "key " + key + ": " + said;
    }
  }

  private void noteOwner(String value) {
    Instant now = clock.instant();
    if (!value.equals(other)) {
      other = value;
      otherSince = now;
    } else if (!now.isBefore(otherSince.plus(SILENCE))) {
      token = Long.parseLong(value.split(":", -1)[0]) + 1;
    }
  }

  /** Numbers a settlement that is about to be sent. */
  long nextSettlement() {
    return settlements.incrementAndGet();
  }

  /** A settlement's number as the key holds it. */
  static String digits(long settlement) {
    return String.format(Locale.ROOT, "%015d", settlement);
  }

  /** The number of the last settlement that may have been carried out before the claim. */
  long lastSettled() {
    return lastSettled;
  }

  /** Whether scripts are guarded; if not, the user may be allowed none at all. */
  boolean isActive() {
    return active;
  }

  /**
   * Begins the call of a script; its arguments are to be added.
   *
   * @param keys at least one unless this is active
   */
  CommandArguments script(byte[] guarded, List<byte[]> keys) {
    CommandArguments call = new CommandArguments(Command.EVAL).add(guarded).add(1 + keys.size());
    call.add(active ? key.getBytes(UTF_8) : keys.get(0));
    keys.forEach(call::add);
    return call.add(active ? token + ":" + clock.millis() / HEARTBEAT_MILLIS : "");
  }

  /** The same command on a key, for the queue's owner only. */
  CommandArguments guard(CommandArguments command, byte[] onKey) {
    if (!active || command.size() > MOST_ARGUMENTS) {
      return command;
    }
    CommandArguments call = script(CALL, List.of(onKey));
    command.forEach(call::add);
    return call;
  }
}
