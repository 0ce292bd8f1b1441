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
 * Stops a replaced task, which shares its successor's processing list or consumer name, from
 * changing a queue.
 *
 * <p>The queue's owner key holds {@code <token>:<heartbeat>}. The token is the owning task's start
 * time. Each change runs in a script that refuses a lower token, so the newest task wins, even if a
 * failover has restored an older value.
 *
 * <p>Settlements are numbered, and the owner key ends with two such 15-digit numbers. The first is
 * the last settlement sent before the task claimed the queue. The script refuses settlements up to
 * that number if they arrive late: recovery has already handled their elements, so they could only
 * remove a new message with the same content. The second is the owner's last settlement that the
 * server executed. After a lost connection, only that number shows whether an element in the
 * processing list awaits removal, or is a new message with the same content.
 *
 * <p>Connect stops a replaced task within seconds. So a task that is fenced off but keeps running
 * is either the only reader left, or the newer task on a worker with a slow clock. Such a task
 * takes the queue back when the owner's heartbeat has stopped for {@link #SILENCE}.
 *
 * <p>The engine's thread claims the queue while no other thread uses the fence; any thread builds
 * scripts.
 */
final class Fence {
  static final Duration SILENCE = Duration.ofSeconds(15);

  private static final long HEARTBEAT_MILLIS = SILENCE.toMillis() / 5;

  /** The longest gap between a running owner's heartbeats, even while it waits for messages. */
  static final long MAX_HEARTBEAT_GAP_MILLIS =
      HEARTBEAT_MILLIS + 2 * OpenConnections.BLOCK.toMillis();

  private static final Pattern VALUE = Pattern.compile("\\d+:(\\d{1,15})\\d{30}");
  private static final String FENCED = "FENCED ";

  /** The most arguments that a script can pass to one command. */
  private static final int MAX_UNPACKED_ARGUMENTS = 7_000;

  /**
   * The ownership check that starts each script. The owner key expires after a week without a
   * heartbeat, so a deleted connector leaves no key.
   */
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
   * The script that claims the queue. An out-of-memory server cannot store the owner key, so a
   * later script stores it. If the key is missing, all settlements so far count as possibly
   * executed.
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

  /**
   * The number of the latest settlement. Incremented by the settling thread, and by the recovery
   * threads after a claim.
   */
  private final AtomicLong settlements = new AtomicLong();

  /**
   * The sequence number of the last settlement that Redis may have executed before this task last
   * claimed the queue.
   */
  private volatile long lastSettled;

  /**
   * The owner key's value as another task wrote it, first seen at {@link #otherSince}; null while
   * this task is the owner.
   */
  private @Nullable String other;

  private Instant otherSince = Instant.EPOCH;

  /**
   * Creates a fence that is inactive until {@link #sendClaim}.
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

  /**
   * Builds a guarded script for {@link #script}; the body's keys and arguments start at index 2.
   */
  static byte[] guarded(String body) {
    return (GUARD + body).getBytes(UTF_8);
  }

  /**
   * Returns an upper bound, in ms, of the time since the heartbeat in an owner key's value; empty
   * if the queue has no owner.
   */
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

  /** Returns the outage that a replaced task reports. */
  static BrokerException replaced(String doing, Throwable refusal) {
    return BrokerException.outage(
        doing
            + ": this task was replaced by a newer task and has stopped reading the queue. If this error persists,"
            + " another connector of the same name reads the queue; rename one of the two connectors",
        refusal);
  }

  /** Claims the queue, on each new connection; {@link #awaitClaim} reads the response. */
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
   * @return why the queue is read without a fence until the next claim; null if the fence is active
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
      String error = String.valueOf(e.getMessage());
      if (hasRefused(e)) {
        noteOwner(error.substring(FENCED.length()));
        throw replaced(doing, e);
      }
      BrokerException judged = failures.inUse(doing, RedisSourceConfig.QUEUES.key(), e);
      if (judged.isRetriable() && !RedisFailures.cannotMove(e) && !error.startsWith("ERR")) {
        throw judged;
      }
      active = false;
      return "key " + key + ": " + error;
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

  long nextSettlement() {
    return settlements.incrementAndGet();
  }

  /** Formats a settlement's number as the owner key stores it: 15 digits. */
  static String digits(long settlement) {
    return String.format(Locale.ROOT, "%015d", settlement);
  }

  long lastSettled() {
    return lastSettled;
  }

  /**
   * Whether changes to the queue run in the fencing script. False if Redis refused the claim,
   * possibly because the user has no permission to run scripts.
   */
  boolean isActive() {
    return active;
  }

  /**
   * Starts a script call, to which the caller adds the arguments.
   *
   * @param keys the script's keys; may be empty only if the fence is active
   */
  CommandArguments script(byte[] guarded, List<byte[]> keys) {
    CommandArguments call = new CommandArguments(Command.EVAL).add(guarded).add(1 + keys.size());
    call.add(active ? key.getBytes(UTF_8) : keys.get(0));
    keys.forEach(call::add);
    return call.add(active ? token + ":" + clock.millis() / HEARTBEAT_MILLIS : "");
  }

  /**
   * Wraps a command so that only the queue's owner can run it; returns the command unchanged if it
   * is too long or the fence is inactive.
   */
  CommandArguments guard(CommandArguments command, byte[] onKey) {
    if (!active || command.size() > MAX_UNPACKED_ARGUMENTS) {
      return command;
    }
    CommandArguments call = script(CALL, List.of(onKey));
    command.forEach(call::add);
    return call;
  }
}
