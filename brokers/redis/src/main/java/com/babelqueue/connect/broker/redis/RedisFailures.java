package com.babelqueue.connect.broker.redis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.Causes;
import com.babelqueue.connect.config.EnumSetting;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Classifies Redis' failures as outages or as misconfigurations of a named setting.
 *
 * <p>A server error is classified by its leading upper-case code. Error messages may quote the
 * server's reply, which names commands and slots, but never the data sent to the server. Stateless;
 * for any thread.
 */
public final class RedisFailures {
  /** The prefix before the reason why a transaction was discarded. */
  private static final String ABORTED = "EXECABORT Transaction discarded because of: ";

  /** The texts by which Redis versions report a missing permission inside a script. */
  private static final Pattern SCRIPT_REFUSED =
      Pattern.compile("user executing the script can't|ACL failure in script");

  /**
   * Matches the prefix of a script's error, up to the error code: a minus sign and, on Redis 6.2,
   * the script position.
   */
  private static final Pattern SCRIPT_PREFIX =
      Pattern.compile(
          "^(ERR Error running script \\(call to \\w+\\): )?(@user_script: ?\\d+: )*-?(?=[A-Z]{3,} )");

  /** Matches the generic ERR code that some sharding proxies put before CROSSSLOT. */
  private static final Pattern BEFORE_CROSS_SLOT = Pattern.compile("^ERR (?=CROSSSLOT )");

  private static final Set<String> UNMOVABLE = Set.of("OOM", "TRYAGAIN", "ASK");

  private final RedisSettings settings;

  RedisFailures(RedisSettings settings) {
    this.settings = settings;
  }

  /**
   * Classifies a failure to connect or authenticate. A failure without a server's response, such as
   * an unknown host, is an outage.
   *
   * @param unproven whether these settings have never worked; only then is a certificate error a
   *     misconfiguration
   */
  BrokerException connecting(RuntimeException failure, boolean unproven) {
    return connecting(failure, unproven, settings.usernameKey(), settings.passwordKey());
  }

  /** Like {@link #connecting}, for a sentinel, whose credentials have separate settings. */
  BrokerException sentinel(RuntimeException failure, boolean unproven) {
    return connecting(
        failure,
        unproven,
        settings.keys().sentinelUsername.key(),
        settings.keys().sentinelPassword.key());
  }

  private BrokerException connecting(
      RuntimeException failure, boolean unproven, String usernameKey, String passwordKey) {
    Optional<JedisDataException> refusal = Causes.find(failure, JedisDataException.class);
    if (refusal.isPresent()) {
      return refused("the server refuses the connection", refusal.get(), usernameKey, passwordKey);
    }
    Optional<BrokerException> tls = unproven ? settings.tls().judge(failure) : Optional.empty();
    if (tls.isPresent()) {
      return tls.get();
    }
    if (Causes.find(failure, UnknownHostException.class).isPresent()) {
      return outage("the host name in " + settings.addressKey() + " is unknown", failure);
    }
    return outage("cannot connect to the server given by " + settings.addressKey(), failure);
  }

  /**
   * Classifies a failure of an open connection.
   *
   * @param doing what was attempted, and with which list
   * @param keySetting the setting that names the key, to blame if the key has another type
   */
  public BrokerException inUse(String doing, String keySetting, RuntimeException failure) {
    Optional<JedisDataException> refusal = Causes.find(failure, JedisDataException.class);
    if (refusal.isEmpty()) {
      // With TLS 1.3 a server may refuse a client's certificate after the client has connected.
      return settings.tls().judge(failure).orElseGet(() -> outage(doing, failure));
    }
    if (code(refusal.get()).equals("WRONGTYPE")) {
      return BrokerException.unusable(
          keySetting,
          "%s: the key holds something other than a %s; check the key's name and %s"
              .formatted(
                  doing, EnumSetting.text(settings.queueType()), RedisQueueType.SETTING.key()),
          failure);
    }
    if (isCrossSlot(refusal.get())) {
      return BrokerException.unusable(
          keySetting,
          doing
              + ": the server is sharded, and the queue's keys are in different hash slots. Put a"
              + " hash tag into the queue's name, as in {orders}, or into a source's"
              + " redis.processing.list and redis.dead.letter.list",
          failure);
    }
    return refused(doing, refusal.get(), settings.usernameKey(), settings.passwordKey());
  }

  /**
   * Classifies a failed check of one key. For WRONGTYPE, names the key's actual type if the user
   * may run TYPE.
   */
  public BrokerException ofKey(
      Connection connection, String key, String doing, String keySetting, JedisException failure) {
    try {
      if (failure instanceof JedisDataException refusal && code(refusal).equals("WRONGTYPE")) {
        String type = new Jedis(connection).type(key);
        // The command may have failed on another key of the queue.
        if (!type.matches("none|" + EnumSetting.text(settings.queueType()))) {
          return inUse(doing + " (its type is " + type + ")", keySetting, failure);
        }
      }
    } catch (JedisException e) {
      // The user may lack permission to run TYPE, so report the failure without the key's type.
    }
    return inUse(doing, keySetting, failure);
  }

  /**
   * Whether moving an element to another list failed because the server is out of memory or the
   * hash slot is migrating. Reading and removing the element may still work.
   */
  public static boolean cannotMove(Throwable failure) {
    return Causes.find(failure, JedisDataException.class)
        .filter(refusal -> UNMOVABLE.contains(code(refusal)))
        .isPresent();
  }

  /** Whether a command was refused because its keys are in several hash slots. */
  static boolean isCrossSlot(JedisDataException refusal) {
    return code(refusal).equals("CROSSSLOT");
  }

  private BrokerException refused(
      String doing, JedisDataException refusal, String usernameKey, String passwordKey) {
    String detail = refusal.getMessage() == null ? "" : refusal.getMessage();
    String what = doing + ": " + detail;
    return switch (code(refusal)) {
      case "NOAUTH", "WRONGPASS", "DENIED" ->
          BrokerException.misconfigured(passwordKey, what, refusal);
      case "NOPERM" ->
          // NOPERM for a key affects one queue; NOPERM for a command affects all queues.
          detail.contains(" key")
              ? BrokerException.unusable(usernameKey, what, refusal)
              : BrokerException.misconfigured(usernameKey, what, refusal);
      case "MOVED", "ASK" ->
          settings.mode() == RedisMode.CLUSTER
              ? BrokerException.outage(doing + ": the hash slot has moved", refusal)
              : BrokerException.misconfigured(
                  settings.keys().mode.key(),
                  "the server is a node of a Redis Cluster; set the mode to cluster",
                  refusal);
      case "ERR" -> error(what, detail.toLowerCase(Locale.ROOT), passwordKey, refusal);
      // LOADING, READONLY, CLUSTERDOWN, MASTERDOWN, TRYAGAIN, BUSY, OOM, MISCONF, NOREPLICAS and
      // unknown codes count as temporary.
      default -> BrokerException.outage(what, refusal);
    };
  }

  /** Classifies an error with the generic code ERR by its text. */
  private BrokerException error(
      String what, String detail, String passwordKey, JedisDataException refusal) {
    if (detail.contains("auth") || detail.contains("invalid password")) {
      return BrokerException.misconfigured(passwordKey, what, refusal);
    }
    if (detail.contains("db index") || detail.contains("select is not allowed")) {
      return BrokerException.misconfigured(settings.databaseKey(), what, refusal);
    }
    if (detail.contains("cluster support disabled")) {
      return BrokerException.misconfigured(
          settings.keys().mode.key(),
          "the server is not part of a cluster; set the mode to standalone or sentinel",
          refusal);
    }
    if (detail.contains("unknown command") || detail.contains("unknown subcommand")) {
      return BrokerException.misconfigured(
          settings.addressKey(), what + " (Redis 6.2 or later is needed)", refusal);
    }
    return BrokerException.outage(what, refusal);
  }

  /**
   * Returns the server's error text, starting at its code, without a transaction's or script's
   * prefix.
   */
  public static String text(JedisDataException refusal) {
    String detail = refusal.getMessage() == null ? "" : refusal.getMessage().replace(ABORTED, "");
    return BEFORE_CROSS_SLOT
        .matcher(SCRIPT_PREFIX.matcher(detail).replaceFirst(""))
        .replaceFirst("");
  }

  /** Returns an error's upper-case code; NOPERM also for a script's missing permission. */
  public static String code(JedisDataException refusal) {
    String detail = text(refusal);
    if (SCRIPT_REFUSED.matcher(detail).find()) {
      return "NOPERM";
    }
    int end = detail.indexOf(' ');
    return end < 0 ? detail : detail.substring(0, end);
  }

  private static BrokerException outage(String doing, RuntimeException failure) {
    return BrokerException.outage(doing + " (" + rootName(failure) + ")", failure);
  }

  /** Names the root cause, which says what happened on the network. */
  @SuppressWarnings("ReferenceEquality")
  private static String rootName(Throwable failure) {
    List<Throwable> causes = Causes.of(failure);
    Throwable root = failure;
    for (Throwable cause : causes) {
      root = root.getCause() == cause ? cause : root;
    }
    return root.getClass().getSimpleName();
  }
}
