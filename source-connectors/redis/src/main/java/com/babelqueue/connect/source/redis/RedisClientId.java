package com.babelqueue.connect.source.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * A connection's identity on the server, by which another connection can close it.
 *
 * <p>After a network partition, a server may still receive and execute commands of a connection
 * that its client abandoned long ago. Closing the server's end prevents that.
 *
 * @param id the server's client id
 * @param address the client's address as the server sees it; with the id it is unique, even across
 *     server restarts
 */
record RedisClientId(String id, String address) {
  /**
   * Matches one field of CLIENT INFO or CLIENT LIST. The name pattern must allow dashes, or {@code
   * lib-name} would be read as {@code name}.
   */
  private static final Pattern FIELD = Pattern.compile("([\\w-]+)=(\\S*)");

  /**
   * Looks up a connection's identity.
   *
   * @return empty if the user lacks the permission
   * @throws redis.clients.jedis.exceptions.JedisException if the server is unavailable
   */
  static Optional<RedisClientId> of(Connection connection) {
    return ask(connection, "INFO").stream().findFirst().map(RedisClientId::read);
  }

  /**
   * Lists the server's other connections with this one's name, user and database.
   *
   * @return none if the user lacks the permission
   * @throws redis.clients.jedis.exceptions.JedisException if the server is unavailable
   */
  static List<RedisClientId> namesakes(Connection connection) {
    List<RedisClientId> namesakes = new ArrayList<>();
    for (Map<String, String> own : ask(connection, "INFO")) {
      for (Map<String, String> other : ask(connection, "LIST")) {
        if (isNamesake(own, other)) {
          namesakes.add(read(other));
        }
      }
    }
    return namesakes;
  }

  private static boolean isNamesake(Map<String, String> own, Map<String, String> other) {
    // If the user may not name connections, every unnamed connection would match.
    return !"".equals(own.get("name"))
        && !read(own).equals(read(other))
        && Stream.of("name", "db", "user")
            .allMatch(field -> Objects.equals(own.get(field), other.get(field)));
  }

  private static List<Map<String, String>> ask(Connection connection, String subcommand) {
    try {
      Object response =
          connection.executeCommand(new CommandArguments(Command.CLIENT).add(subcommand));
      return new String((byte[]) response, UTF_8)
          .lines()
          .map(RedisClientId::fields)
          .filter(fields -> fields.keySet().containsAll(List.of("id", "addr", "name")))
          .toList();
    } catch (JedisDataException e) {
      return List.of();
    }
  }

  private static Map<String, String> fields(String line) {
    Map<String, String> fields = new HashMap<>();
    FIELD.matcher(line).results().forEach(field -> fields.put(field.group(1), field.group(2)));
    return fields;
  }

  private static RedisClientId read(Map<String, String> fields) {
    return new RedisClientId(
        Objects.requireNonNull(fields.get("id")), Objects.requireNonNull(fields.get("addr")));
  }

  /**
   * Closes this connection on the server.
   *
   * @param other a connection to the same server
   * @return whether it is certainly closed; false if the user may not close connections
   * @throws redis.clients.jedis.exceptions.JedisException if the server is unavailable
   */
  boolean close(Connection other) {
    try {
      other.executeCommand(
          new CommandArguments(Command.CLIENT)
              .add("KILL")
              .add("ID")
              .add(id)
              .add("ADDR")
              .add(address));
      return true;
    } catch (JedisDataException e) {
      return false;
    }
  }
}
