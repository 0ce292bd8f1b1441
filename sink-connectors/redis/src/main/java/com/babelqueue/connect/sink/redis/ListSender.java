package com.babelqueue.connect.sink.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.PartitionIds;
import com.babelqueue.connect.broker.redis.ListEnd;
import com.babelqueue.connect.broker.redis.NodeConnections;
import com.babelqueue.connect.broker.redis.RedisConnections;
import com.babelqueue.connect.broker.redis.ServerRules;
import com.babelqueue.connect.sink.LossDetection;
import com.babelqueue.connect.sink.OutboundMessage;
import com.babelqueue.connect.sink.Send;
import com.babelqueue.connect.sink.Sender;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.exceptions.JedisAskDataException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Pushes messages to lists (RED-1) and streams. A call pipelines the commands for all lists, and
 * their replies are read once the engine has gathered the next batch. Used by one thread at a time.
 *
 * <p>A delayed message is rejected (DLY-2), unless the queue is Laravel's. A transient server error
 * is retried, and a record that names a key of another type is refused. {@link
 * com.babelqueue.connect.broker.redis.RedisFailures} classifies other errors. A lost connection is
 * an outage, reported after all remaining replies are read.
 */
final class ListSender implements Sender {
  private final RedisSinkConfig config;
  private final RedisConnections connections;
  private final boolean laravel;
  private final ListElements elements;
  private final long maxElementBytes;
  private final RequestLimit limit = new RequestLimit();
  private final TransactionSupport transactions;

  /** The connections, or null while closed. */
  private @Nullable NodeConnections nodes;

  /** The deduplication state; null while closed or without deduplication. */
  private OncePush.@Nullable Once once;

  /** The loss detection, or null without deduplication. */
  private final @Nullable OffsetAudit audit;

  /**
   * Whether a message may have caused the last failure: the connection broke during a push, or a
   * push was refused without a known reason.
   */
  private boolean suspicious;

  /** Whether the server refused a push for its size. */
  private boolean oversized;

  /** The written pushes whose replies are not yet read. */
  private List<ListPush> unread = List.of();

  ListSender(RedisSinkConfig config) {
    this.config = config;
    this.laravel = config.isLaravel();
    this.elements = new ListElements(config);
    this.maxElementBytes = RedisSinkConfig.MAX_ELEMENT_BYTES.of(config);
    this.connections = new RedisConnections(config.redis(), config.clientName());
    this.transactions =
        new TransactionSupport(config.writesStreams() && !config.deduplicatesByOffset());
    this.audit =
        config.deduplicatesByOffset()
            ? new OffsetAudit(config, connections.failures(), System::nanoTime)
            : null;
  }

  /** Connects. Redis reports failures only in replies, so {@code lost} is never called. */
  @Override
  public void open(Consumer<BrokerException> lost) throws BrokerException {
    close();
    nodes = new NodeConnections(connections, RedisSinkConfig.QUEUE.key());
    suspicious = false;
    oversized = false;
    if (audit != null) {
      once = new OncePush.Once(PartitionIds.open(config.kafka(), config.clientName()), audit);
      audit.connected(nodes);
    }
    boolean fixed = config.destination().isFixed();
    String list = fixed ? RedisSinkConfig.QUEUE.of(config) : "";
    try {
      Connection connection = transactions.holding(nodes, list);
      if (fixed) {
        Command length = config.writesStreams() ? Command.XLEN : Command.LLEN;
        try {
          connection.executeCommand(new CommandArguments(length).add(list.getBytes(UTF_8)));
        } catch (JedisException e) {
          throw connections
              .failures()
              .ofKey(connection, list, "checking queue " + list, RedisSinkConfig.QUEUE.key(), e);
        }
      }
    } catch (JedisException e) {
      close();
      throw failed("checking queue " + list, e);
    } catch (BrokerException e) {
      close();
      throw e;
    }
  }

  /**
   * Checks, during validation, that a Laravel queue's keys share a hash slot, and warns if the
   * server may evict queues. The sender must be open.
   *
   * @throws BrokerException if the server would accept no message
   */
  void checkRules() throws BrokerException {
    boolean fixed = config.destination().isFixed();
    String list = fixed ? RedisSinkConfig.QUEUE.of(config) : "";
    try {
      Connection connection = Objects.requireNonNull(nodes).holding(list);
      if (laravel && fixed) {
        LaravelPush.requireOneSlot(connection, list);
      }
      ServerRules.warnOfEvictedQueues(connection, config);
    } catch (JedisException e) {
      throw failed("checking the server's rules", e);
    }
  }

  @Override
  public void send(List<Send> sends) throws BrokerException, InterruptedException {
    if (audit != null) {
      audit.readCheckpoints();
    }
    Objects.requireNonNull(nodes).verifyMaster();
    begin(pushes(sends));
  }

  private void begin(Collection<ListPush> pushes) throws BrokerException {
    BrokerException failure = write(pushes);
    unread = pushes.stream().filter(ListPush::isWritten).toList();
    if (failure != null) {
      pushes.forEach(limit::failed);
      settleUnread();
      throw failure;
    }
  }

  @Override
  public boolean hasUnreadAnswers() {
    return !unread.isEmpty();
  }

  @Override
  public void readAnswers() throws BrokerException {
    while (!unread.isEmpty()) {
      List<ListPush> pushes = unread;
      BrokerException failure = settleUnread();
      if (failure != null) {
        throw failure;
      }
      List<ListPush> rest = pushes.stream().flatMap(push -> push.following().stream()).toList();
      if (!rest.isEmpty()) {
        begin(rest);
      }
    }
  }

  /** Reads all available replies, and returns the first failure or null. */
  private @Nullable BrokerException settleUnread() {
    List<ListPush> pushes = unread;
    unread = List.of();
    BrokerException failure = null;
    for (ListPush push : pushes) {
      BrokerException other = settle(push);
      if (other != null) {
        limit.failed(push);
      } else if (push.isAccepted()) {
        limit.accepted(push);
      }
      failure = failure == null ? other : failure;
    }
    try {
      if (!pushes.isEmpty()) {
        Objects.requireNonNull(nodes).verifyMaster();
      }
    } catch (BrokerException e) {
      suspicious = false;
      return e;
    }
    pushes.stream().filter(ListPush::isAccepted).forEach(ListPush::confirm);
    return failure;
  }

  /**
   * Groups sends into pushes, and returns the first push of each list. Unsendable records are
   * rejected here.
   */
  private Collection<ListPush> pushes(List<Send> sends)
      throws BrokerException, InterruptedException {
    List<ListPush> first = new ArrayList<>();
    Map<String, ListPush> last = new HashMap<>();
    for (Send send : sends) {
      OutboundMessage message = send.message();
      byte[] element = element(send);
      if (element != null) {
        ListPush push = last.get(message.destination());
        if (push == null || limit.isFull(push, send, element)) {
          ListPush begun = push(message.destination());
          if (push == null) {
            first.add(begun);
          } else {
            push.followWith(begun);
          }
          last.put(message.destination(), begun);
          push = begun;
        }
        push.add(send, element);
      }
    }
    return first;
  }

  /** Returns a message's element, or rejects the send and returns null. */
  byte @Nullable [] element(Send send) {
    OutboundMessage message = send.message();
    byte[] element = laravel ? LaravelPush.job(message) : elements.of(message);
    if (element == null) {
      send.rejected(
          "no_envelope",
          "the body is neither a Laravel job nor an envelope, and a Laravel worker would lose it; send a JSON object with the member job");
    } else if (message.isDelayed() && !laravel) {
      send.rejected(
          "delay", "a Redis list or stream cannot delay a message; remove the header bq-delay");
    } else if (config.writesStreams() && StreamPush.hasTooManyFields(message, config.bodyField())) {
      send.rejected(
          "too_many_headers",
          "the message has more than "
              + StreamPush.MAX_HEADERS
              + " headers or fields; exclude some headers with headers.exclude");
    } else if (element.length > maxElementBytes) {
      send.rejected(
          "too_large",
          "the message has "
              + element.length
              + " bytes, more than "
              + RedisSinkConfig.MAX_ELEMENT_BYTES
              + " allows ("
              + maxElementBytes
              + ")");
    } else {
      return element;
    }
    return null;
  }

  private ListPush push(String list) {
    if (laravel) {
      return new LaravelPush(list);
    }
    if (config.writesStreams()) {
      transactions.writesTo(list);
      return new StreamPush(list, config, once, transactions);
    }
    ListEnd tail = ListEnd.PUSH.of(config);
    return once == null
        ? new ListPush(list, tail.push())
        : new OncePush(list, tail.push(), config.offsetsKey(list), once);
  }

  /** Writes pushes until a connection fails, and returns that failure or null. */
  private @Nullable BrokerException write(Collection<ListPush> pushes) {
    NodeConnections open = Objects.requireNonNull(nodes);
    String list = "";
    try {
      for (ListPush push : pushes) {
        list = push.list();
        push.write(transactions.holding(open, list));
      }
      open.flush();
      return null;
    } catch (BrokerException e) {
      return e;
    } catch (JedisException e) {
      suspicious = true;
      return failed("pushing to queue " + list, e);
    }
  }

  private @Nullable BrokerException settle(ListPush push) {
    boolean fixed = config.destination().isFixed();
    try {
      try {
        push.settle(fixed, connections.failures());
      } catch (JedisAskDataException moving) {
        push.write(Objects.requireNonNull(nodes).asking(moving.getTargetNode()));
        push.settle(fixed, connections.failures());
      }
      return null;
    } catch (BrokerException e) {
      String errorText =
          e.getCause() instanceof JedisDataException refusal
              ? String.valueOf(refusal.getMessage())
              : "";
      suspicious |= errorText.startsWith("ERR");
      oversized |=
          errorText.startsWith("ERR Protocol error")
              || (errorText.startsWith("ERR")
                  && push.largestCommand() > ServerRules.MAX_MESSAGE_ARGUMENTS);
      return e;
    } catch (JedisException e) {
      suspicious = true;
      return failed("pushing to queue " + push.list(), e);
    }
  }

  private BrokerException failed(String doing, JedisException e) {
    return connections.failures().inUse(doing, RedisSinkConfig.QUEUE.key(), e);
  }

  /**
   * Returns true: nothing overtakes a failed message, since pushes are atomic and each waits for
   * the previous reply.
   */
  @Override
  public boolean holdsBack() {
    return true;
  }

  @Override
  public boolean mayHaveFailedByMessage() {
    return suspicious;
  }

  @Override
  public @Nullable LossDetection lossDetection() {
    return audit;
  }

  @Override
  public void revoked(Collection<TopicPartition> partitions) {
    if (audit != null) {
      audit.revoked(partitions);
    }
  }

  @Override
  public void patience(int times) {
    connections.patience(times);
  }

  @Override
  public boolean blamesMessage(BrokerException failure) {
    return oversized;
  }

  @Override
  public void close() {
    unread = List.of();
    transactions.disconnected();
    if (nodes != null) {
      nodes.close();
      nodes = null;
    }
    if (once != null) {
      once.partitions().close();
      once = null;
    }
  }
}
