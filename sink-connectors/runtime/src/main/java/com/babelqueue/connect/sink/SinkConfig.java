package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.idempotency.IdempotencySettings;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.kafka.RetryTiers;
import com.babelqueue.connect.config.AllowedNames;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.config.TopicTemplate;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.common.config.ConfigDef;
import org.jspecify.annotations.Nullable;

/**
 * The settings every sink connector has, whichever broker it writes: how much may be in flight, and
 * what happens to a record that the contract or the broker refuses.
 *
 * <p>A broker's own configuration extends it with the broker's keys. Immutable after construction;
 * any thread may read it.
 */
public abstract class SinkConfig extends SinkDefinition {
  /** Which task of the connector this is; set by the connector, never by a user. */
  static final String TASK_ID = "task.id";

  /** The envelope's logical queue, as a template's variable. */
  public static final String VARIABLE_QUEUE = "meta.queue";

  /** The message URN, as a template's variable. */
  public static final String VARIABLE_URN = "urn";

  /** What begins the variable that names a record header. */
  public static final String VARIABLE_HEADER = "header.";

  /** The record's key as text, as a template's variable. */
  public static final String VARIABLE_KEY = "key";

  /** What a template of a sink's settings may name. */
  public static final Set<String> VARIABLES =
      Set.of(VARIABLE_TOPIC, VARIABLE_QUEUE, VARIABLE_URN, VARIABLE_KEY, VARIABLE_HEADER + "*");

  /** Those of {@link #VARIABLES} that the connector's topics fill, and no record. */
  private static final Set<String> OWN_VARIABLES = Set.of(VARIABLE_TOPIC);

  /** Several times as much is nothing to a heap, and a smaller part would hold few messages. */
  private static final long UNDIVIDED_BYTES = 4L << 20;

  /** Senders ask for it with each message, and {@link #originals} copies all settings. */
  private final String connectorName;

  /**
   * @param definition the broker's keys and, through {@link #defineCommon}, the common ones
   * @param props the connector's or the task's settings
   */
  protected SinkConfig(ConfigDef definition, Map<String, String> props) {
    super(definition, props);
    this.connectorName = props.getOrDefault("name", "unnamed");
  }

  /**
   * Adds the common keys behind a broker's own.
   *
   * @return the same definition, for chaining
   */
  protected static ConfigDef defineCommon(ConfigDef def) {
    return SinkDefinition.addTo(def, MAX_IN_FLIGHT_MESSAGES);
  }

  /**
   * The same for a broker that is so fast that the usual bound would hold it back across a network.
   *
   * @param inFlight the default of {@code max.in.flight.messages}
   */
  protected static ConfigDef defineCommon(ConfigDef def, int inFlight) {
    return SinkDefinition.addTo(def, MAX_IN_FLIGHT_MESSAGES.withDefault(inFlight));
  }

  /**
   * Where messages go; one destination's messages keep their order. Its variables are {@link
   * #VARIABLES}.
   */
  public abstract NameTemplate destination();

  /** The key that {@link #destination()} comes from, for messages about it. */
  public abstract String destinationSetting();

  /**
   * What decides beside {@link #destination()} whether the broker takes a message, such as a
   * routing key, so that a refusal holds up no message with another one.
   *
   * @return null when there is no such thing
   */
  public @Nullable NameTemplate route() {
    return null;
  }

  /** Names of the broker's own that no record may choose, or patterns of them; none by default. */
  protected List<String> reservedNames() {
    return List.of();
  }

  /** The names that a record may choose as its destination. */
  public final AllowedNames allowedDestinations() {
    return recordsChoose()
        ? AllowedNames.of(getList(destinationSetting() + AllowedNames.SUFFIX), reservedNames())
        : AllowedNames.allBut(reservedNames());
  }

  private boolean recordsChoose() {
    return destination().takesMoreThan(OWN_VARIABLES);
  }

  /** Who chooses the places that messages go to. */
  public final Chooser chooser() {
    NameTemplate route = route();
    if (recordsChoose() || (route != null && route.takesMoreThan(OWN_VARIABLES))) {
      return Chooser.RECORD;
    }
    return destination().isFixed() && (route == null || route.isFixed())
        ? Chooser.SETTING
        : Chooser.TOPIC;
  }

  /** Whether Connect's own dead-letter queue takes errant records. */
  public final boolean keepsFaultyRecords() {
    Map<String, String> props = originalsStrings();
    return "all".equals(props.get("errors.tolerance"))
        && !props.getOrDefault("errors.deadletterqueue.topic.name", "").isBlank();
  }

  /** Reports what would let a record choose any destination, or stop the task by choosing one. */
  final void checkDestination(BiConsumer<String, String> problems) {
    if (!recordsChoose()) {
      return;
    }
    String setting = destinationSetting();
    if (getList(setting + AllowedNames.SUFFIX).isEmpty()) {
      problems.accept(
          setting + AllowedNames.SUFFIX,
          "must name what a record may choose, since "
              + setting
              + " takes a part from it: names, or patterns such as orders-*");
    }
    if (!kafka().isPresent() && !keepsFaultyRecords()) {
      problems.accept(
          setting,
          "lets records choose where they go, so faulty records need a way out: set "
              + KafkaSettings.BOOTSTRAP_SERVERS
              + ", or errors.tolerance=all and errors.deadletterqueue.topic.name");
    }
  }

  /** The connector's name; {@code unnamed} where Connect has not said. */
  public final String connectorName() {
    return connectorName;
  }

  /**
   * How many bytes of messages may be unconfirmed (SINK-4): an eighth of {@code
   * max.in.flight.bytes}, since a client holds up to five copies of what it sends.
   */
  public final long unconfirmedBytes() {
    return partOfBytes(8);
  }

  /** How many may wait for their turn. */
  final long flowingBytes() {
    return partOfBytes(4);
  }

  /** How many may wait for destinations that take nothing. */
  final long blockedBytes() {
    return partOfBytes(2);
  }

  private long partOfBytes(int parts) {
    long whole = MAX_IN_FLIGHT_BYTES.of(this);
    return Math.max(Math.min(whole, UNDIVIDED_BYTES), whole / parts);
  }

  /** The number of the task; 0 for the connector itself. */
  public final int taskId() {
    return Integer.parseInt(originalsStrings().getOrDefault(TASK_ID, "0"));
  }

  public final Delivery delivery() {
    return DELIVERY.of(this);
  }

  /**
   * Whether the broker knows a duplicate by its message's id; else it is told the record's offset.
   */
  protected boolean deduplicatesById() {
    return false;
  }

  public final NullValues nullValues() {
    return NULL_VALUES.of(this);
  }

  public final PoisonPolicy poisonPolicy() {
    return POISON_POLICY.of(this);
  }

  /** The retry tiers; none unless configured (TIER-1). */
  public final RetryTiers retryTiers() {
    return RetryTiers.parse(RETRY_TIERS.key(), RETRY_TIERS.of(this));
  }

  public final TopicTemplate deadLetterTopic() {
    return TopicTemplate.parse(
        DEAD_LETTER_TOPIC.key(), DEAD_LETTER_TOPIC.of(this), DEAD_LETTER_VARIABLES);
  }

  /** The cluster that retries and dead letters are written to. */
  public final KafkaSettings kafka() {
    return new KafkaSettings(this);
  }

  /** Whether duplicates are passed over, and where it is remembered what was sent. */
  final IdempotencySettings idempotency() {
    return new IdempotencySettings(this, connectorName());
  }

  /** How often a record may arrive at the broker, the weakest promise first. */
  public enum Delivery {
    /** Never lost; twice after a crash or a lost connection. */
    AT_LEAST_ONCE,
    /** Once, as long as the broker remembers what it has. */
    EFFECTIVELY_ONCE,
    /** Once. */
    EXACTLY_ONCE
  }

  /** What happens to a record without a value. */
  public enum NullValues {
    SKIP,
    DEAD_LETTER,
    FAIL
  }

  /** What happens to a record that is no acceptable envelope. */
  public enum PoisonPolicy {
    DEAD_LETTER,
    FAIL,
    FORWARD
  }
}
