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
 * Redis's failure table: which failures time can cure, and which setting to change for the others.
 *
 * <p>An error of the server begins with a code in capitals, which is what is judged. Messages carry
 * what the server said, which names commands and slots, and never what was sent to it. Stateless;
 * for any thread.
 */
public final class RedisFailures {
  /** Stands before the reason why a transaction was not carried out. */
  private static final String ABORTED = "EXECABORT Transaction discarded because of: ";

  /** How versions tell that the user lacks a right to what a script does. */
  private static final Pattern SCRIPT_REFUSED =
      Pattern.compile("user executing the script can't|ACL failure in script");

  /**
   * What stands before the code of an error that a script repeats: the protocol's mark, and on
   * Redis 6.2 the place in the script.
   */
  private static final Pattern SCRIPT_PREFIX =
      Pattern.compile(
          "^(ERR Error running script \\(call to \\w+\\): )?(@user_script: ?\\d+: )*-?(?=[A-Z]{3,} )");

  /** Some proxies in front of shards put this code behind the general one. */
  private static final Pattern BEFORE_CROSS_SLOT = Pattern.compile("^ERR (?=CROSSSLOT )");

  private static final Set<String> UNMOVABLE = Set.of("OOM", "TRYAGAIN", "ASK");

  private final RedisSettings settings;

  RedisFailures(RedisSettings settings) {
    this.settings = settings;
  }

  /**
   * Judges a failed attempt to connect and log in.
   *
   * @param unproven whether these settings never worked so far: only then is a certificate that
   *     does not fit their fault. What no server has said, such as that a host is unknown, never is
   */
  BrokerException connecting(RuntimeException failure, boolean unproven) {
    return connecting(failure, unproven, settings.usernameKey(), settings.passwordKey());
  }

  /** Judges a failure with a sentinel like {@link #connecting}, but for its credentials. */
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
   * Judges a failure while a connection was in use.
   *
   * @param doing what was attempted, and with which list
   * @param keySetting the setting that names the key, to blame when that holds something else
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
          "%s: the key holds something else than a %s, which %s says"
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

  /** Judges a failed check of one key, and names a wrong type if the user may ask for it. */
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
      // The permission for TYPE is optional.
    }
    return inUse(doing, keySetting, failure);
  }

  /**
   * Whether the server cannot move an element to another list now, though it may read and remove
   * it: its memory is full, or the hash slot of both lists is on its way to another node.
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
    String said = refusal.getMessage() == null ? "" : refusal.getMessage();
    String what = doing + ": " + said;
    return switch (code(refusal)) {
      case "NOAUTH", "WRONGPASS", "DENIED" ->
          BrokerException.misconfigured(passwordKey, what, refusal);
      case "NOPERM" ->
          // The other ones are about commands.
          said.contains(" key")
              ? BrokerException.unusable(usernameKey, what, refusal)
              : BrokerException.misconfigured(usernameKey, what, refusal);
      case "MOVED", "ASK" ->
          settings.mode() == RedisMode.CLUSTER
              ? BrokerException.outage(doing + ": the hash slot has moved", refusal)
              : BrokerException.misconfigured(
                  settings.keys().mode.key(), "the server is a node of a cluster", refusal);
      case "ERR" -> error(what, said.toLowerCase(Locale.ROOT), passwordKey, refusal);
      // LOADING, READONLY, CLUSTERDOWN, MASTERDOWN, TRYAGAIN, BUSY, OOM, MISCONF, NOREPLICAS and
      // whatever a later server says: states that pass.
      default -> BrokerException.outage(what, refusal);
    };
  }

  /** The code that says nothing; only the words tell these apart. */
  private BrokerException error(
      String what, String said, String passwordKey, JedisDataException refusal) {
    if (said.contains("auth") || said.contains("invalid password")) {
      return BrokerException.misconfigured(passwordKey, what, refusal);
    }
    if (said.contains("db index") || said.contains("select is not allowed")) {
      return BrokerException.misconfigured(settings.databaseKey(), what, refusal);
    }
    if (said.contains("cluster support disabled")) {
      return BrokerException.misconfigured(
          settings.keys().mode.key(), "the server is not part of a cluster", refusal);
    }
    if (said.contains("unknown command") || said.contains("unknown subcommand")) {
      return BrokerException.misconfigured(
          settings.addressKey(), what + " (Redis 6.2 or later is needed)", refusal);
    }
    return BrokerException.outage(what, refusal);
  }

  /** The server's error from its code on, whether a command, a transaction or a script met it. */
  public static String text(JedisDataException refusal) {
    String said = refusal.getMessage() == null ? "" : refusal.getMessage().replace(ABORTED, "");
    return BEFORE_CROSS_SLOT.matcher(SCRIPT_PREFIX.matcher(said).replaceFirst("")).replaceFirst("");
  }

  /** The code in capitals by which an error is judged. */
  public static String code(JedisDataException refusal) {
    String said = text(refusal);
    if (SCRIPT_REFUSED.matcher(said).find()) {
      return "NOPERM";
    }
    int end = said.indexOf(' ');
    return end < 0 ? said : said.substring(0, end);
  }

  private static BrokerException outage(String doing, RuntimeException failure) {
    return BrokerException.outage(doing + " (" + rootName(failure) + ")", failure);
  }

  /** The innermost cause says what happened on the network. */
  private static String rootName(Throwable failure) {
    List<Throwable> causes = Causes.of(failure);
    Throwable root = failure;
    for (Throwable cause : causes) {
      root = root.getCause() == cause ? cause : root;
    }
    return root.getClass().getSimpleName();
  }
}
