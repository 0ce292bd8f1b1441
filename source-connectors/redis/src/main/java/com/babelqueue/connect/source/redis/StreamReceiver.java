package com.babelqueue.connect.source.redis;

import static com.babelqueue.connect.source.Receiver.connected;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.redis.RedisFailures;
import com.babelqueue.connect.broker.redis.StreamEntry;
import com.babelqueue.connect.broker.redis.internal.BoundedConnection;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.redis.ReceivedEntries.Stage;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Receives from streams as a consumer of their groups, and acknowledges there what Kafka has.
 *
 * <p><b>Handles.</b> An entry is known by its id, which stays good whatever happens to a
 * connection. What the server delivered without our hearing of it is found among what it says this
 * consumer has.
 *
 * <p><b>Locks.</b> Others take over what nobody has worked on for a while. So the idle time of all
 * that is in hand is set back in time.
 */
final class StreamReceiver extends RedisReceiver {
  /** By queue. */
  private final Map<String, StreamPull> streams = new ConcurrentHashMap<>();

  private final LongAdder deleted = new LongAdder();

  /** One thread at a time settles, and the engine's renews. */
  private final Object settling = new Object();

  StreamReceiver(RedisSourceConfig config, Clock clock) {
    super(config, clock);
  }

  private StreamPull stream(String queue) {
    return Objects.requireNonNull(streams.get(queue));
  }

  @Override
  void begin(OpenConnections opened) throws BrokerException {
    opened.forEach(
        config.lists(),
        (lists, lent) -> {
          try {
            streams
                .computeIfAbsent(
                    lists.queue(), of -> new StreamPull(config, lists, fence(of), deleted))
                .join(lent);
          } catch (JedisException e) {
            throw opened.failed("joining the group of stream " + lists.queue(), e);
          }
        });
    // The engine now gives up what it has of other queues; should one come back, these are strays.
    streams.keySet().retainAll(Set.copyOf(config.queues()));
  }

  @Override
  CommandArguments question(String queue, boolean due) {
    return stream(queue).question(due);
  }

  @Override
  protected List<Delivery> pull(String queue, int max, Duration wait) throws BrokerException {
    OpenConnections current = open;
    if (current == null) {
      return List.of();
    }
    try {
      BoundedConnection lent = current.lend(queue);
      List<Delivery> pulled = stream(queue).pull(lent, max, !wait.isZero());
      current.giveBack(queue, lent);
      current.verifyMaster();
      return pulled;
    } catch (JedisException e) {
      throw noted(current.failed("receiving from stream " + queue, e));
    }
  }

  @Override
  protected void handedOver(List<Delivery> deliveries) {
    mark(byQueue(deliveries), Stage.TAKEN);
  }

  private void mark(Map<String, List<Delivery>> shares, Stage stage) {
    shares.forEach((queue, share) -> stream(queue).received().set(ids(share), stage));
  }

  @Override
  public long takeDeleted() {
    return deleted.sumThenReset();
  }

  @Override
  public List<Unsettled> accept(List<Delivery> deliveries) throws BrokerException {
    Map<String, List<Delivery>> shares = byQueue(deliveries);
    mark(shares, Stage.DONE);
    tell(shares, (stream, share) -> stream.acknowledge(ids(share)));
    shares.forEach((queue, share) -> stream(queue).received().settled(ids(share)));
    return List.of();
  }

  /**
   * Copies them as they are, and only then acknowledges them. A server without room for a copy is
   * no outage, since reading on may be what makes room.
   */
  @Override
  public List<Unsettled> reject(List<Delivery> deliveries, String reason) throws BrokerException {
    Map<String, List<Delivery>> shares = byQueue(deliveries);
    Iterator<@Nullable Object> replies =
        tell(
                shares,
                (stream, share) -> share.stream().map(one -> stream.bury(entry(one))).toList(),
                StreamReceiver::replyOrLackOfRoom)
            .iterator();
    List<Delivery> copied = new ArrayList<>();
    List<Unsettled> refused = new ArrayList<>();
    for (Delivery one : shares.values().stream().flatMap(List::stream).toList()) {
      if (replies.next() instanceof JedisDataException refusal) {
        refused.add(new Unsettled(one, RedisFailures.text(refusal)));
      } else {
        copied.add(one);
      }
    }
    accept(copied);
    return refused;
  }

  private static @Nullable Object replyOrLackOfRoom(Connection connection) {
    try {
      return connection.getOne();
    } catch (JedisDataException e) {
      if (RedisFailures.cannotMove(e)) {
        return e;
      }
      throw e;
    }
  }

  /** An entry that was not copied stays pending, and no pull finds it until it is released. */
  @Override
  public boolean keepsUnrejected() {
    return true;
  }

  @Override
  public List<Unsettled> release(List<Delivery> deliveries) throws BrokerException {
    Map<String, List<Delivery>> shares = byQueue(deliveries);
    mark(shares, Stage.RETURNED);
    tell(shares, (stream, share) -> stream.handBack(ids(share)));
    return List.of();
  }

  @Override
  public Duration lockDuration() {
    return Duration.ofMillis(config.claimIdle());
  }

  /** What is not pending any more is settled or deleted, so nobody else will get it either. */
  @Override
  public List<Unsettled> renew(List<Delivery> deliveries) throws BrokerException {
    tell(byQueue(deliveries), (stream, share) -> stream.renew(ids(share)));
    return List.of();
  }

  private void tell(
      Map<String, List<Delivery>> shares,
      BiFunction<StreamPull, List<Delivery>, List<CommandArguments>> telling)
      throws BrokerException {
    tell(shares, telling, Connection::getOne);
  }

  /** Sends the commands for all queues before it reads the first reply; returns the replies. */
  private List<@Nullable Object> tell(
      Map<String, List<Delivery>> shares,
      BiFunction<StreamPull, List<Delivery>, List<CommandArguments>> telling,
      Function<Connection, @Nullable Object> reading)
      throws BrokerException {
    OpenConnections current = connected(open);
    synchronized (settling) {
      try {
        List<Supplier<@Nullable Object>> asked = new ArrayList<>();
        shares.forEach(
            (queue, share) -> {
              for (CommandArguments command : telling.apply(stream(queue), share)) {
                current.settling(queue).sendCommand(command);
                asked.add(() -> reading.apply(current.settling(queue)));
              }
            });
        List<@Nullable Object> replies = Replies.read(asked);
        current.verifyMaster();
        return replies;
      } catch (JedisException e) {
        throw noted(current.failed("settling messages", e));
      }
    }
  }

  private static StreamEntry entry(Delivery delivery) {
    return (StreamEntry) delivery.handle();
  }

  private static List<String> ids(List<Delivery> deliveries) {
    return deliveries.stream().map(delivery -> entry(delivery).id()).toList();
  }
}
