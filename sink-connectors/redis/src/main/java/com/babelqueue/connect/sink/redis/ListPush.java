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
 * What one round trip pushes to one list: a single command for all its elements, which the server
 * runs whole or not at all, so that no failure can leave a later element before an earlier one.
 * Used by the task's thread.
 */
class ListPush {
  /** States of a server that pass by themselves while the connection stays good. */
  private static final Set<String> PASSING =
      Set.of("OOM", "MISCONF", "NOREPLICAS", "BUSY", "TRYAGAIN");

  private static final String WRONG_TYPE = "WRONGTYPE";

  private final String list;
  private final Command push;
  private final List<Send> sends = new ArrayList<>();
  private final List<byte[]> elements = new ArrayList<>();

  /** Null until it was written. */
  private @Nullable Connection connection;

  private boolean accepted;

  /** The rest of a batch that is too large for one command; null if there is none. */
  private @Nullable ListPush next;

  ListPush(String list, Command push) {
    this.list = list;
    this.push = push;
  }

  /** The command that adds an element. */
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

  /** How many of the command's arguments are for the messages so far. */
  int arguments() {
    return elements.size();
  }

  /** How many one more message would add. */
  int argumentsOf(Send send, byte[] element) {
    return 1;
  }

  /** Has another push to the same list follow once this one is accepted. */
  void followWith(ListPush following) {
    next = following;
  }

  /**
   * What to write after this one's reply. If it was refused that is nothing, and the messages
   * behind it are sent again too.
   */
  Optional<ListPush> following() {
    if (accepted) {
      return Optional.ofNullable(next);
    }
    if (!isWritten()) {
      return Optional.of(this);
    }
    for (ListPush behind = next; behind != null; behind = behind.next) {
      behind.sends.forEach(send -> send.retry("earlier messages for its queue were refused"));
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

  /** The most arguments for messages in one of the commands that were written. */
  int largestCommand() {
    return arguments();
  }

  /** The command for all that was added. */
  CommandArguments command() {
    return UncopiedArgument.addAll(new CommandArguments(push).add(list.getBytes(UTF_8)), elements);
  }

  /** What it pushes to. */
  String type() {
    return "list";
  }

  boolean isWritten() {
    return connection != null;
  }

  /**
   * Waits for the reply and reports the sends if they were refused; else see {@link #confirm}.
   *
   * @param fixed whether every message goes to this list, so that a wrong one is a mistake in the
   *     settings and no fault of the record that names it
   * @throws BrokerException a refusal that is no record's fault; nothing is reported then
   * @throws JedisAskDataException when the list's slot is on its way to another node, which takes
   *     the elements; nothing is reported then
   * @throws redis.clients.jedis.exceptions.JedisException when the connection is lost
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
   * @return false if the server has done nothing, and this is to be written again in another form
   * @throws JedisDataException the server's refusal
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
    String said = RedisFailures.text(refusal);
    String code = said.split(" ", 2)[0];
    if (PASSING.contains(code)) {
      sends.forEach(send -> send.retry(said));
    } else if (said.contains("invalid bulk length")) {
      throw BrokerException.misconfigured(
          RedisSinkConfig.MAX_ELEMENT_BYTES.key(),
          "the server takes no element as large as one of those for list " + list,
          refusal);
    } else if (said.contains("exhausted the last possible ID")) {
      sends.forEach(send -> send.unroutable("no_stream", "stream " + list + " has no ids left"));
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
