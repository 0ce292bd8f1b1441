package com.babelqueue.connect.sink.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.redis.RedisFailures;
import com.babelqueue.connect.broker.redis.UncopiedArgument;
import com.babelqueue.connect.sink.Send;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.exceptions.JedisAskDataException;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * The elements that one round trip pushes to one list. They share a single atomic command, so that
 * no failure can reorder them. Used by the task thread.
 */
class ListPush {
  /** The error codes of transient server states that leave the connection usable. */
  private static final Set<String> TRANSIENT_ERRORS =
      Set.of("OOM", "MISCONF", "NOREPLICAS", "BUSY", "TRYAGAIN");

  private static final String WRONG_TYPE = "WRONGTYPE";

  private final String list;
  private final Command push;
  private final List<Send> sends = new ArrayList<>();
  private final List<byte[]> elements = new ArrayList<>();

  /** The connection on which the reply will arrive, or null until the command is written. */
  private @Nullable Connection connection;

  private boolean accepted;

  /** The rest of a batch that is too large for one command; null if there is none. */
  private @Nullable ListPush next;

  ListPush(String list, Command push) {
    this.list = list;
    this.push = push;
  }

  Command push() {
    return push;
  }

  String list() {
    return list;
  }

  void add(Send send, byte[] element) throws BrokerException, InterruptedException {
    sends.add(send);
    elements.add(element);
  }

  /** Returns the number of command arguments that the added messages need. */
  int arguments() {
    return elements.size();
  }

  /** Returns how many arguments another message would add. */
  int argumentsOf(Send send, byte[] element) {
    return 1;
  }

  /** Schedules another push to the same list, to be written once this push is accepted. */
  void followWith(ListPush following) {
    next = following;
  }

  /**
   * Returns the push to write after this reply: the next push, or this one again if its transaction
   * must be replaced by a script. After a refusal, returns empty and marks the later pushes'
   * messages for retry.
   */
  Optional<ListPush> following() {
    if (accepted) {
      return Optional.ofNullable(next);
    }
    if (!isWritten()) {
      return Optional.of(this);
    }
    for (ListPush behind = next; behind != null; behind = behind.next) {
      behind.sends.forEach(send -> send.retry("earlier messages for the same queue were refused"));
    }
    return Optional.empty();
  }

  /**
   * Writes the command, without waiting for its reply.
   *
   * @throws redis.clients.jedis.exceptions.JedisException when the connection is lost
   */
  void write(Connection to) {
    send(to);
    connection = to;
  }

  void send(Connection to) {
    to.sendCommand(command());
  }

  /** Returns how many arguments the messages take up in the largest command written. */
  int largestCommand() {
    return arguments();
  }

  CommandArguments command() {
    return UncopiedArgument.addAll(new CommandArguments(push).add(list.getBytes(UTF_8)), elements);
  }

  /** Returns the Redis type of the destination. */
  String type() {
    return "list";
  }

  boolean isWritten() {
    return connection != null;
  }

  /**
   * Waits for the reply, and reports refused sends. Accepted sends are reported later, by {@link
   * #confirm}.
   *
   * @param fixed whether the list's name is fixed, so that an unusable list is a misconfiguration
   *     and not the record's fault
   * @throws BrokerException on a refusal that no record caused; no outcome is reported
   * @throws JedisAskDataException if the list's slot is migrating to another node, where the push
   *     must be repeated; no outcome is reported
   * @throws redis.clients.jedis.exceptions.JedisException if the connection is lost
   */
  void settle(boolean fixed, RedisFailures failures) throws BrokerException {
    try {
      accepted = read(Objects.requireNonNull(connection));
      if (!accepted) {
        connection = null;
      }
    } catch (JedisAskDataException e) {
      throw e;
    } catch (JedisDataException e) {
      refused(e, fixed, failures);
    }
  }

  /**
   * Reads the reply.
   *
   * @return false if the server did nothing, and this push must be sent again in another form (a
   *     script instead of a transaction)
   * @throws JedisDataException if the server refuses it
   */
  boolean read(Connection from) {
    from.getOne();
    return true;
  }

  boolean isAccepted() {
    return accepted;
  }

  /** Reports the sends as sent, once the server that accepted them is known to be the master. */
  void confirm() {
    sends.forEach(Send::sent);
  }

  private void refused(JedisDataException refusal, boolean fixed, RedisFailures failures)
      throws BrokerException {
    String errorText = RedisFailures.text(refusal);
    String code = errorText.split(" ", 2)[0];
    if (TRANSIENT_ERRORS.contains(code)) {
      sends.forEach(send -> send.retry(errorText));
    } else if (errorText.contains("invalid bulk length")) {
      throw BrokerException.misconfigured(
          RedisSinkConfig.MAX_ELEMENT_BYTES.key(),
          "is above the server's size limit; lower it to proto-max-bulk-len. The server"
              + " refused an oversized element of queue "
              + list,
          refusal);
    } else if (errorText.contains("exhausted the last possible ID")) {
      sends.forEach(send ->
          send.unroutable(
              "no_stream",
              "stream " + list + " has reached the highest possible entry id; use another stream"));
    } else if (!fixed && code.equals("CROSSSLOT")) {
      String detail = "the braces in the name " + list + " put its keys into several hash slots";
      sends.forEach(send -> send.unroutable("no_" + type(), detail));
    } else {
      BrokerException failure =
          failures.inUse("pushing to " + type() + " " + list, RedisSinkConfig.QUEUE.key(), refusal);
      if (fixed || !failure.isOfPlace()) {
        throw failure;
      }
      String reason = code.equals(WRONG_TYPE) ? "no_" + type() : "forbidden";
      sends.forEach(send -> send.unroutable(reason, failure.getMessage()));
    }
  }
}
