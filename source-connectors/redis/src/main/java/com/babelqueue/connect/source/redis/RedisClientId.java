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
 * The server's end of a connection, by which it can be closed over another one.
 *
 * <p>A network that was cut delivers late what it still holds, so a server may carry out commands
 * of a connection that its client has long given up. Once the server's end is closed it does not.
 *
 * @param id the server's number for it
 * @param address where the server sees the client; together with the number it names no other
 *     connection, even after a restart of the server
 */
record RedisClientId(String id, String address) {
  /** With the dash, or {@code lib-name} would be read as {@code name}. */
  private static final Pattern FIELD = Pattern.compile("([\\w-]+)=(\\S*)");

  /**
   * Asks the server.
   *
   * @return empty when the user may not ask
   * @throws redis.clients.jedis.exceptions.JedisException when the server is gone
   */
  static Optional<RedisClientId> of(Connection connection) {
    return ask(connection, "INFO").stream().findFirst().map(RedisClientId::read);
  }

  /**
   * The other connections to the same server that have the name, user and database of this one.
   *
   * @return none when the user may not ask
   * @throws redis.clients.jedis.exceptions.JedisException when the server is gone
   */
  static List<RedisClientId> namesakes(Connection connection) {
    List<RedisClientId> namesakes = new ArrayList<>();
    for (Map<String, String> own : ask(connection, "INFO")) {
      for (Map<String, String> one : ask(connection, "LIST")) {
        if (isNamesake(own, one)) {
          namesakes.add(read(one));
        }
      }
    }
    return namesakes;
  }

  private static boolean isNamesake(Map<String, String> own, Map<String, String> other) {
    // Where the user may not name connections, all that have no name would be taken for ours.
    return !"".equals(own.get("name"))
        && !read(own).equals(read(other))
        && Stream.of("name", "db", "user")
            .allMatch(field -> Objects.equals(own.get(field), other.get(field)));
  }

  private static List<Map<String, String>> ask(Connection connection, String question) {
    try {
      Object answer = connection.executeCommand(new CommandArguments(Command.CLIENT).add(question));
      return new String((byte[]) answer, UTF_8)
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
   * Closes it.
   *
   * @param other a connection to the same server
   * @return whether it is certainly gone; false when the user may not close connections
   * @throws redis.clients.jedis.exceptions.JedisException when the server is gone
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
