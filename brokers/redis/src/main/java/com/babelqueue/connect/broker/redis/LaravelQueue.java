package com.babelqueue.connect.broker.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Protocol.Command;

/**
 * The queues of Laravel's own Redis driver (RED-9). Beside the list of what is ready there is a set
 * of jobs that are delayed and one of those that workers have in hand, both scored by the second
 * from which they are ready again, and a list with an element for each ready job, on which workers
 * wait. Each command is one step of the server, whose clock counts; where scripts may not read it,
 * as on ElastiCache Serverless, this machine's does, as it does for Laravel's workers. Stateless.
 */
public final class LaravelQueue {
  /** The connectors' key that says that queues are Laravel's. */
  public static final String SETTING = "redis.laravel";

  /** Bounds how long the server is busy with one step. */
  private static final String MOST = "1000";

  private static final Clock FALLBACK_CLOCK = Clock.systemUTC();

  /** Begins each script, whose first argument is this machine's time. */
  private static final String NOW =
      """
      local now = redis.pcall('TIME')[1] or ARGV[1]
      """;

  /** Elements on which nobody will wait any more go, since a bridge takes jobs without them. */
  private static final byte[] BRING_DUE =
      (NOW
              + """
      for i = 3, 4 do
        for _, job in ipairs(redis.call('ZRANGEBYSCORE', KEYS[i], '-inf', now, 'LIMIT', 0, ARGV[2])) do
          redis.call('RPUSH', KEYS[1], job)
          redis.call('RPUSH', KEYS[2], 1)
          redis.call('ZREM', KEYS[i], job)
        end
      end
      local ready = redis.call('LLEN', KEYS[1])
      if ready == 0 then
        redis.call('DEL', KEYS[2])
      else
        redis.call('LTRIM', KEYS[2], -ready, -1)
      end
      return ready
      """)
          .getBytes(UTF_8);

  /** A set holds no job twice, so an equal one gets a blank at its end, which JSON ignores. */
  private static final byte[] PUSH =
      (NOW
              + """
      for i = 2, #ARGV, 2 do
        local delay, job = tonumber(ARGV[i]), ARGV[i + 1]
        if delay == 0 then
          redis.call('RPUSH', KEYS[1], job)
          redis.call('RPUSH', KEYS[2], 1)
        else
          local due = math.ceil(now + delay / 1000)
          while redis.call('ZADD', KEYS[3], 'NX', due, job) == 0 do
            job = job .. ' '
          end
        end
      end
      """)
          .getBytes(UTF_8);

  private LaravelQueue() {}

  /**
   * Makes ready what is due, as each of Laravel's workers does before it looks for a job. The
   * answer is how many are.
   */
  public static CommandArguments bringDue(String queue) {
    return script(BRING_DUE, queue).add(MOST);
  }

  /**
   * Adds jobs.
   *
   * @param jobs for each its delay in ms, then its bytes: JSON whose {@code attempts} is a number,
   *     without which a worker loses it
   */
  public static CommandArguments push(String queue, List<byte[]> jobs) {
    return UncopiedArgument.addAll(script(PUSH, queue), jobs);
  }

  /**
   * Says what is wrong with a queue's name on a cluster, which runs a script only where all its
   * keys lie in one hash slot.
   *
   * @param queue a name or a template, whose variables never hold a whole hash tag
   */
  public static Optional<String> problemOnCluster(String queue) {
    String name = queue.replaceAll("\\$\\{[^}]*}", "x");
    return HashSlots.same(keys(name))
        ? Optional.empty()
        : Optional.of(
            "A cluster keeps the keys of a Laravel queue together only with a hash tag in its name,"
                + " as in queues:{orders}");
  }

  /** The same for a server with one address, which is asked whether it is sharded. */
  public static Optional<String> problemOnServer(Connection connection, String queue) {
    return problemOnCluster(queue)
        .filter(problem -> ServerRules.keepsApart(connection, queue, queue + ":notify"));
  }

  private static CommandArguments script(byte[] script, String queue) {
    CommandArguments command = new CommandArguments(Command.EVAL).add(script).add(4);
    keys(queue).forEach(key -> command.add(key.getBytes(UTF_8)));
    return command.add(FALLBACK_CLOCK.instant().getEpochSecond());
  }

  private static List<String> keys(String queue) {
    return Stream.of("", ":notify", ":delayed", ":reserved").map(suffix -> queue + suffix).toList();
  }
}
