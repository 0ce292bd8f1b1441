package com.babelqueue.connect.broker.survey;

import com.babelqueue.connect.broker.metrics.SkipReason;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes one queue, stream, topic or exchange, as read-only requests to the broker report it. A
 * null field is unknown. The field names appear in {@code check --json}, so they must not change.
 * One thread fills the fields, and then passes the object to a {@link QueueSurvey}.
 */
public final class QueueFacts {
  public static final String TOPIC = "topic";

  /** The {@link #kind} of an entry for a wildcard that matches no queue. */
  public static final String PATTERN = "pattern";

  /** Whether a queue or subscription exists and is used. */
  public enum State {
    @JsonProperty("exists")
    EXISTS,
    @JsonProperty("would_be_created")
    CREATED,
    @JsonProperty("missing")
    MISSING,
    @JsonProperty("skipped")
    SKIPPED
  }

  /** What a queue does for its consumers that a Kafka topic does not. */
  public enum Effect {
    @JsonProperty("priorities")
    PRIORITIES,
    @JsonProperty("time_to_live")
    TIME_TO_LIVE,
    @JsonProperty("queue_order")
    QUEUE_ORDER,
    @JsonProperty("group_order")
    GROUP_ORDER,
    @JsonProperty("last_value")
    LAST_VALUE
  }

  /**
   * A setting of a queue.
   *
   * @param setting in the broker's own words, such as {@code x-max-priority=10}
   */
  public record Argument(Effect effect, String setting) {}

  /** The name as the settings or the broker's queue list spell it. */
  public final String name;

  /** The kind of entity, such as {@link #TOPIC} or {@code stream}; null for a queue. */
  public @Nullable String kind;

  public @Nullable State state;
  public @Nullable SkipReason skipReason;

  /** The explanation of the state for users. */
  public @Nullable String reason;

  /** An existing queue with a similar name, if this one is missing. */
  public @Nullable String similar;

  /** The partition count, set when the command line uses this class to describe a Kafka topic. */
  public @Nullable Integer partitions;

  public @Nullable Long waiting;

  /**
   * The number of unsettled messages that consumers hold. On SQS, this is the only sign of a
   * consumer.
   */
  public @Nullable Long inFlight;

  /** The number of entries in a stream, read or not. */
  public @Nullable Long entries;

  public @Nullable Integer consumers;

  /**
   * Whether the source and the other consumers might read different messages, as with a selector.
   */
  public @Nullable Boolean independentConsumers;

  public @Nullable Boolean sessions;

  public @Nullable String schema;

  /** The settings of the queue whose effect a Kafka topic lacks, as far as they were seen. */
  public @Nullable List<Argument> arguments;

  public @Nullable List<Subscription> subscriptions;

  /** How many subscriptions were cut from {@link #subscriptions}. */
  public @Nullable Integer moreSubscriptions;

  public QueueFacts(
      @JsonProperty("name") String name, @JsonProperty("state") @Nullable State state) {
    this.name = name;
    this.state = state;
  }

  public Stream<Argument> knownArguments() {
    return arguments == null ? Stream.empty() : arguments.stream();
  }

  public void addArgument(Effect effect, String setting) {
    arguments = Stream.concat(knownArguments(), Stream.of(new Argument(effect, setting))).toList();
  }

  public Stream<Subscription> knownSubscriptions() {
    return subscriptions == null ? Stream.empty() : subscriptions.stream();
  }

  public Optional<Subscription> ours() {
    return knownSubscriptions().filter(subscription -> subscription.ours).findFirst();
  }

  /**
   * Marks the subscription that the source reads. If it does not exist, adds it as a subscription
   * to be created at position {@code start}.
   */
  public void subscribe(String subscription, String start) {
    List<Subscription> all = new ArrayList<>(knownSubscriptions().toList());
    Subscription own =
        all.stream().filter(known -> known.name.equals(subscription)).findFirst().orElse(null);
    if (own == null) {
      own = new Subscription(subscription);
      own.state = State.CREATED;
      own.start = start;
      all.add(own);
    }
    own.ours = true;
    subscriptions = all;
  }

  /**
   * Returns the number of consumers known to compete for a source's messages, including the
   * source's own tasks.
   */
  public int competitors() {
    Integer count = ours().map(subscription -> subscription.consumers).orElse(consumers);
    return count == null || Boolean.TRUE.equals(independentConsumers) ? 0 : count;
  }

  /** Whether this entity or one of its subscriptions is known to require a session id. */
  public boolean needsSessions() {
    return Boolean.TRUE.equals(sessions)
        || knownSubscriptions().anyMatch(Subscription::hasSessions);
  }

  /** A subscription of a topic, or a consumer group of a stream. */
  public static final class Subscription {
    /** The name as a source's settings would give it. */
    public final String name;

    public State state = State.EXISTS;

    /** Whether the described source reads through this subscription. */
    public boolean ours;

    /** True if the broker shows that one of this project's sources has used this subscription. */
    public @Nullable Boolean ofSource;

    /**
     * The queue that holds this subscription's messages, if the queue's name differs from the
     * subscription's.
     */
    public @Nullable String queue;

    /** The start position of a new or recreated subscription. */
    public @Nullable String start;

    /** The subscription type, such as {@code Key_Shared}. */
    public @Nullable String type;

    public @Nullable Boolean sessions;
    public @Nullable Long waiting;

    public @Nullable Integer consumers;

    /** The most recent consumers, if the broker also remembers disconnected consumers. */
    public @Nullable List<Member> members;

    public Subscription(@JsonProperty("name") String name) {
      this.name = name;
    }

    public boolean hasSessions() {
      return Boolean.TRUE.equals(sessions);
    }
  }

  /** A consumer of a group, and how many ms ago the broker last heard from it. */
  public record Member(String name, long lastSeenMs, boolean running) {}
}
