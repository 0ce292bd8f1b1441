package com.babelqueue.connect.source.servicebus;

import static org.apache.kafka.common.config.ConfigDef.NO_DEFAULT_VALUE;

import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.servicebus.EntityPath;
import com.babelqueue.connect.broker.servicebus.ServiceBusFailures;
import com.babelqueue.connect.broker.servicebus.ServiceBusSettings;
import com.babelqueue.connect.broker.servicebus.internal.SdkInternals;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.source.QueueListing;
import com.babelqueue.connect.source.SourceConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;

/**
 * The settings of the Service Bus source, including those of {@link ServiceBusSettings} and {@link
 * SourceConfig}. Immutable; any thread may read it.
 */
public final class ServiceBusSourceConfig extends SourceConfig {
  static final Setting<List<String>> QUEUES =
      Setting.list("servicebus.queues", NO_DEFAULT_VALUE, EntityPath.LIST)
          .high(
              "Queues",
              "The queues and subscriptions to read. Write a subscription as TOPIC/subscriptions/NAME. Append"
                  + " /$DeadLetterQueue to read dead letters. Each task reads at most 2,400 "
                  + "queues and subscriptions. A wildcard such as orders-* also matches "
                  + "queues created later, and needs the Manage permission on the namespace.");

  /** The SDK's prefetch. Its maximum leaves half of the SDK's buffer for requested messages. */
  static final Setting<Integer> PREFETCH =
      Setting.integer("servicebus.prefetch", 0, Range.between(0, 128))
          .low(
              "Prefetch",
              "How many messages the SDK prefetches for each queue or session, on top of"
                  + " max.in.flight.messages. The locks of prefetched messages are not renewed; a message whose lock expires is redelivered.");

  /** The lock duration, up to Service Bus's five-minute limit. */
  static final Setting<Duration> LOCK_DURATION =
      Setting.number("servicebus.lock.duration.ms", 0, Range.between(0, 300_000))
          .as(Duration::ofMillis)
          .low(
              "Lock duration",
              "The lock duration in ms of the queues and subscriptions. If 0, it is inferred from the messages, which needs a"
                  + " roughly correct clock on the worker. Locks are renewed until the message is"
                  + " settled.");

  /**
   * The settlement concurrency. At about 20 ms a call, the default settles as fast as one link
   * delivers.
   */
  private static final Setting<Integer> SETTLE_CONCURRENCY =
      Setting.integer("servicebus.settle.concurrency", 512, Range.between(1, 1_000))
          .low(
              "Settlement concurrency",
              "How many messages are completed, abandoned or dead-lettered in parallel.");

  static final Setting<Boolean> SESSIONS_ENABLED =
      Setting.flag("servicebus.sessions.enabled", false)
          .medium(
              "Sessions",
              "Whether the queues and subscriptions are session-enabled. Each session is read in order, and kafka.key=group makes the session id the record"
                  + " key.");

  static final Setting<Integer> SESSIONS_MAX =
      Setting.integer("servicebus.sessions.max.concurrent", 8, Range.between(1, 1_000))
          .medium(
              "Concurrent sessions",
              "How many sessions of one queue or subscription a task reads at once. Further sessions take turns. Values above 250 count as 250. To read more sessions, raise consumers.per.queue.");

  static final Setting<Duration> SESSION_IDLE =
      Setting.number("servicebus.session.idle.timeout.ms", 5_000, Range.between(100, 3_600_000))
          .withHiddenDefault()
          .as(Duration::ofMillis)
          .low(
              "Session idle timeout",
              "How long in ms an idle session without unsettled messages stays locked. "
                  + "Keep this below the lock duration. If unset, it is 5000, but a drained "
                  + "session is released after only 100 ms "
                  + "when another session waits.");

  public static final ConfigDef CONFIG_DEF = define();

  /**
   * The limit of entities per connection: each entity takes two of the connection's 5,000 AMQP
   * sessions.
   */
  static final int MAX_ENTITIES = 2_400;

  /**
   * The limit of sessions per entity. The SDK puts their links on one AMQP session, which Service
   * Bus closes if it has more than 256 links.
   */
  static final int MAX_SESSIONS_PER_ENTITY = 250;

  /**
   * The number of settling threads; with several, one late response delays only part of the
   * settlements.
   */
  private static final int SETTLE_THREADS = 4;

  private final ServiceBusSettings settings;
  private final List<EntityPath> entities;
  private final boolean quietSessionsYield;

  ServiceBusSourceConfig(Map<String, String> props) {
    super(CONFIG_DEF, props);
    this.settings = new ServiceBusSettings(this);
    this.entities = queues().stream().map(queue -> EntityPath.parse(QUEUES.key(), queue)).toList();
    this.quietSessionsYield = !originals().containsKey(SESSION_IDLE.key());
  }

  private static ConfigDef define() {
    ConfigDef def = new ConfigDef();
    new ConfigSection(def, "Queues and subscriptions")
        .add(QUEUES, SESSIONS_ENABLED)
        .addWith(Map.of(SESSIONS_ENABLED, "true"), SESSIONS_MAX, SESSION_IDLE)
        .add(PREFETCH, LOCK_DURATION, SETTLE_CONCURRENCY, QueueListing.REFRESH);
    ServiceBusSettings.define(def);
    return defineCommon(def);
  }

  @Override
  public List<String> queues() {
    return QUEUES.of(this);
  }

  @Override
  public boolean mayLoseAcknowledgements() {
    return false;
  }

  @Override
  public String queuesSetting() {
    return QUEUES.key();
  }

  @Override
  protected List<String> queueNames() {
    return entities.stream().map(EntityPath::toString).toList();
  }

  /** {@link #queues()} as paths, in the same order. */
  List<EntityPath> entities() {
    return entities;
  }

  ServiceBusSettings settings() {
    return settings;
  }

  ServiceBusFailures failures() {
    return new ServiceBusFailures(settings, QUEUES.key(), SESSIONS_ENABLED.key());
  }

  /** How many messages may be in transit on one link: the SDK's buffer minus the prefetch. */
  int maxOutstanding() {
    return Math.max(1, SdkInternals.LINK_BUFFER - PREFETCH.of(this));
  }

  /** The configured lock duration; zero to read it from the messages. */
  Duration lockDuration() {
    return LOCK_DURATION.of(this);
  }

  int settleThreads() {
    return Math.min(SETTLE_THREADS, SETTLE_CONCURRENCY.of(this));
  }

  /** How many messages each settling thread settles in parallel. */
  int settlementBatchSize() {
    return SETTLE_CONCURRENCY.of(this) / settleThreads();
  }

  int concurrentSessions() {
    return Math.min(MAX_SESSIONS_PER_ENTITY, SESSIONS_MAX.of(this));
  }

  /** Whether an idle session is released before its timeout when another session is waiting. */
  boolean quietSessionsYield() {
    return quietSessionsYield;
  }

  static String tooManyEntities(int count) {
    return "one task would read "
        + count
        + " queues, but a Service Bus connection serves "
        + MAX_ENTITIES
        + " at most; raise tasks.max";
  }

  boolean sessionsEnabled() {
    return SESSIONS_ENABLED.of(this);
  }
}
