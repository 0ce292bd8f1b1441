package com.babelqueue.connect.testbroker.redis;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The rules of managed services, as far as they touch what the connectors send; {@link
 * RedisServiceProfile} plays them. All have TLS, with a certificate for a host name only.
 */
public enum RedisService {
  /**
   * ElastiCache with cluster mode, and MemoryDB: a cluster that announces host names and has no
   * CONFIG ("Restricted commands" in the guide of each).
   */
  ELASTICACHE_CLUSTER("localhost", "CROSSSLOT", Integer.MAX_VALUE, "CONFIG"),

  /**
   * ElastiCache User Guide: one virtual node has all slots, and a request has at most 3,999
   * arguments ("Valkey and Redis OSS configuration and limits"); the commands are those of
   * "Supported and restricted commands". That scripts may not call TIME is reported in issue 154 of
   * cristipufu/aspnetcore-redis-rate-limiting and pull request 11 of otovo/redis-rate-limiters.
   */
  ELASTICACHE_SERVERLESS(
      "localhost",
      "CROSSSLOT",
      3_999,
      "CONFIG",
      "KEYS",
      "WAIT",
      "TIME",
      "CLIENT ID",
      "CLIENT INFO",
      "CLIENT KILL",
      "CLIENT LIST"),

  /**
   * Azure Managed Redis with the OSS clustering policy announces IP addresses (issue 2903 of
   * redis/node-redis), and has no ASKING (Redis' documentation, "Cluster management commands
   * compatibility").
   */
  AZURE_OSS_CLUSTER("127.0.0.1", "CROSSSLOT", Integer.MAX_VALUE, "ASKING"),

  /**
   * Azure Managed Redis with the Enterprise policy, and Redis Cloud: one address without CLUSTER
   * commands, and yet one slot for the keys of a script or a move (Redis' documentation,
   * "Clustering Redis Databases"). Proxies differ in the error's code, so this one has the rarer
   * form.
   */
  ENTERPRISE_SHARDS(null, "ERR CROSSSLOT", Integer.MAX_VALUE, "CLUSTER", "ASKING");

  /** The host that CLUSTER SLOTS names; null where the service has no cluster protocol. */
  final String announced;

  private final String crossSlotCode;
  private final int mostArguments;

  @SuppressWarnings("ImmutableEnumChecker") // Made by Set.of.
  private final Set<String> forbidden;

  RedisService(String announced, String crossSlotCode, int mostArguments, String... forbidden) {
    this.announced = announced;
    this.crossSlotCode = crossSlotCode;
    this.mostArguments = mostArguments;
    this.forbidden = Set.of(forbidden);
  }

  boolean forbids(String command) {
    return forbidden.contains(command);
  }

  /**
   * The error for a request that breaks a rule. No guide has the wording for too many arguments.
   *
   * @param command its first two words in capitals
   * @param slots those of its keys
   */
  Optional<String> refusal(List<String> command, int arguments, Set<Integer> slots) {
    if (forbids(command.getFirst()) || forbids(String.join(" ", command))) {
      return Optional.of("ERR unknown command '" + command.getFirst() + "'");
    }
    if (arguments > mostArguments) {
      return Optional.of("ERR request exceeds a limit");
    }
    return slots.size() > 1
        ? Optional.of(crossSlotCode + " Keys in request don't hash to the same slot")
        : Optional.empty();
  }
}
