package com.babelqueue.connect.source.sqs;

import static org.apache.kafka.common.config.ConfigDef.NO_DEFAULT_VALUE;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.sqs.ResolvedQueue;
import com.babelqueue.connect.broker.sqs.SqsClients;
import com.babelqueue.connect.broker.sqs.SqsQueue;
import com.babelqueue.connect.broker.sqs.SqsSettings;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.source.QueueListing;
import com.babelqueue.connect.source.SourceConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;

/**
 * The settings of the SQS source, including those of {@link SqsSettings} and {@link SourceConfig}.
 * Immutable; any thread may read it.
 */
public final class SqsSourceConfig extends SourceConfig {
  static final Setting<List<String>> QUEUES =
      Setting.list("sqs.queues", NO_DEFAULT_VALUE, SqsQueue.LIST)
          .high(
              "Queues",
              "The queues to read, by name, URL or ARN."
                  + " The queues are assigned to at most tasks.max tasks."
                  + " A wildcard such as orders-* matches existing and future queues in the account and region."
                  + " By default, wildcards skip dead-letter queues.");

  static final Setting<Duration> WAIT =
      Setting.integer("sqs.wait.seconds", 20, Range.between(1, 20))
          .as(Duration::ofSeconds)
          .low(
              "Long polling",
              "The longest wait of a long poll, in seconds."
                  + " Shorter waits cost more, since AWS charges for empty polls."
                  + " After a worker stops, its open poll can still receive a message, which then stays invisible for the visibility timeout."
                  + " A value of 1 avoids that delay.");

  /** The visibility timeout, up to SQS's 12-hour limit. */
  static final Setting<Duration> VISIBILITY_TIMEOUT =
      Setting.integer("sqs.visibility.timeout.seconds", 0, Range.between(0, 43_200))
          .as(Duration::ofSeconds)
          .low(
              "Visibility timeout",
              "How long a received message stays invisible to other consumers, in seconds; 0 uses the queue's visibility timeout."
                  + " The source renews the timeout until the message is settled."
                  + " Allow enough time to retry one failed renewal."
                  + " After a crash, messages are redelivered when the timeout expires.");

  static final Setting<Boolean> UNWRAP_SNS =
      Setting.flag("sqs.unwrap.sns", true)
          .low(
              "Unwrap SNS",
              "Whether to extract the original body and attributes from the notifications of an SNS subscription that has raw message delivery turned off.");

  /**
   * The settlement concurrency. At about 20 ms a call, the default suffices for 30,000 messages a
   * second.
   */
  static final Setting<Integer> SETTLE_THREADS =
      Setting.integer("sqs.settle.threads", 64, Range.between(1, 256))
          .low(
              "Settlement threads",
              "How many batches of ten messages are deleted, renewed or released in parallel."
                  + " A value above 16 may be reduced to fit sqs.max.connections.");

  public static final ConfigDef CONFIG_DEF = define();

  /**
   * The most concurrent receive calls in addition to one per queue. At 20 ms a call, they suffice
   * for about 30,000 messages a second.
   */
  private static final int EXTRA_RECEIVES = 63;

  /** The connections that receives and settlements leave free for renewals. */
  private static final int SPARE_CONNECTIONS = 1;

  private final SqsSettings settings;
  private final List<SqsQueue> references;

  SqsSourceConfig(Map<String, String> props) {
    super(CONFIG_DEF, props);
    this.settings = new SqsSettings(this);
    this.references = queues().stream().map(queue -> SqsQueue.parse(QUEUES.key(), queue)).toList();
  }

  private static ConfigDef define() {
    ConfigDef def = new ConfigDef();
    new ConfigSection(def, "Queues")
        .add(QUEUES, WAIT, VISIBILITY_TIMEOUT, UNWRAP_SNS, SETTLE_THREADS, QueueListing.REFRESH);
    SqsSettings.define(def);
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
    return references.stream().map(SqsQueue::name).toList();
  }

  /** {@link #queues()} parsed as names, URLs or ARNs, in the same order. */
  List<SqsQueue> references() {
    return references;
  }

  SqsClients open() throws BrokerException {
    return SqsClients.open(settings(), QUEUES.key(), references());
  }

  /** The name, or its prefix, of the task's threads that do this job. */
  String threadName(String job) {
    return "sqs-" + job + "-" + connectorName() + "-" + taskId();
  }

  SqsSettings settings() {
    return settings;
  }

  /** How many connections a task needs for this number of queues. */
  int connectionsFor(int queuesOfTask) {
    return queuesOfTask + settleThreads(queuesOfTask) + SPARE_CONNECTIONS;
  }

  /**
   * How many settlement calls may run at once. Each queue takes one connection; settlements and
   * extra receives share the remaining connections.
   */
  int settleThreads() {
    return settleThreads(queues().size());
  }

  private int settleThreads(int queuesOfTask) {
    return SqsSettings.calls(
        SETTLE_THREADS.of(this), (settings.maxConnections() - queuesOfTask) / 2);
  }

  /** How many receive calls a task may have in flight beyond one for each queue. */
  int extraReceives() {
    return Math.min(EXTRA_RECEIVES, settings.maxConnections() - connectionsFor(queues().size()));
  }

  /**
   * Returns the queue with the configured visibility timeout, or with its own if none is
   * configured. Throws if both timeouts are zero.
   */
  ResolvedQueue withTimeout(ResolvedQueue queue) throws BrokerException {
    Duration timeout =
        VISIBILITY_TIMEOUT.of(this).isZero()
            ? queue.visibilityTimeout()
            : VISIBILITY_TIMEOUT.of(this);
    if (timeout.isZero()) {
      throw BrokerException.unusable(
          VISIBILITY_TIMEOUT.key(),
          "queue "
              + queue.name()
              + " has a visibility timeout of 0, so its messages would be delivered again at once; set a timeout in this setting or on the queue",
          null);
    }
    return queue.withVisibilityTimeout(timeout);
  }
}
