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
 * Commands for the queues of Laravel's Redis driver (RED-9).
 *
 * <p>Each queue has a list of ready jobs, and sorted sets of delayed and reserved jobs, scored by
 * due time in seconds. Workers block on a notification list, which has one element per ready job.
 * Each command is atomic and uses the server's clock. If scripts may not read that clock, as on
 * ElastiCache Serverless, the local clock is used, as in Laravel's workers. Stateless.
 */
public final class LaravelQueue {
  /** The setting that marks queues as Laravel's. */
  public static final String SETTING = "redis.laravel";

  /**
   * The most jobs that one call moves from each set, which limits how long it blocks the server.
   */
  private static final String MAX_JOBS = "1000";

  private static final Clock FALLBACK_CLOCK = Clock.systemUTC();

  /**
   * The start of each script, which reads the server's time. The first argument, the local time, is
   * the fallback.
   */
  private static final String NOW =
      """
      local now = redis.pcall('TIME')[1] or ARGV[1]
      """;

  /**
   * The script that moves due jobs to the ready list. It also trims surplus notifications, since a
   * source takes jobs without consuming their notifications.
   */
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

  /**
   * The script that adds jobs. A sorted set holds no duplicates, so a delayed job that equals an
   * existing one gets a trailing space, which JSON ignores.
   */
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
   * Returns the command that makes due jobs ready, as Laravel's workers do before each poll. Its
   * response is the number of ready jobs.
   */
  public static CommandArguments bringDue(String queue) {
    return script(BRING_DUE, queue).add(MAX_JOBS);
  }

  /**
   * Returns the command that adds jobs.
   *
   * @param jobs for each job, the delay in ms and then the JSON, whose {@code attempts} must be a
   *     number, or else a Laravel worker loses the job
   */
  public static CommandArguments push(String queue, List<byte[]> jobs) {
    return UncopiedArgument.addAll(script(PUSH, queue), jobs);
  }

  /**
   * Returns an error if the queue's keys span hash slots. A cluster runs a script only if all its
   * keys are in one slot.
   *
   * @param queue a name or a template; variables are assumed to contain no hash tag
   */
  public static Optional<String> problemOnCluster(String queue) {
    String name = queue.replaceAll("\\$\\{[^}]*}", "x");
    return HashSlots.same(keys(name))
        ? Optional.empty()
        : Optional.of(
            "On a cluster, a Laravel queue needs a hash tag in its name, as in queues:{orders}");
  }

  /**
   * Like {@link #problemOnCluster}, but returns the error only if a probe shows that this
   * single-address server is sharded.
   */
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
