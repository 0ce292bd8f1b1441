package com.babelqueue.connect.sink.sqs;

import static org.apache.kafka.common.config.ConfigDef.NO_DEFAULT_VALUE;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.message.NativeFields;
import com.babelqueue.connect.broker.settings.ValueCheck;
import com.babelqueue.connect.broker.sqs.SqsBinding;
import com.babelqueue.connect.broker.sqs.SqsClients;
import com.babelqueue.connect.broker.sqs.SqsQueue;
import com.babelqueue.connect.broker.sqs.SqsSettings;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.sink.SinkConfig;
import com.babelqueue.connect.sink.settings.TemplateVariables;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the SQS sink: the queue, how it is written, and everything that {@link
 * SqsSettings} and {@link SinkConfig} share with other connectors. Any thread may read it.
 */
public final class SqsSinkConfig extends SinkConfig {

  /** The value of {@code sqs.batch.bytes} that means the queue's {@code MaximumMessageSize}. */
  private static final int QUEUE_DECIDES = 0;

  static final Setting<String> QUEUE =
      Setting.text("sqs.queue", NO_DEFAULT_VALUE, QueueTemplate.VALIDATOR)
          .high(
              "Queue",
              "The queue to write to: a name, URL, ARN or template. A missing queue fails"
                  + " the task; with a template, the record is dead-lettered instead.");

  static final Setting<String> GROUP_ID =
      Setting.text("sqs.message.group.id", null, new NameTemplate.Validator(VARIABLES))
          .high(
              "Message group",
              "A template for the message group. A FIFO queue keeps the order within a"
                  + " group, so ${key} keeps the order of each key. If this is unset or a "
                  + "variable has no value, message.group or the header mq_group applies. On "
                  + "a FIFO queue, all messages that still have no group share one. Standard "
                  + "queues keep no order.");

  static final Setting<String> DEDUPLICATION_ID =
      Setting.text(
              "sqs.message.deduplication.id",
              null,
              ValueCheck.ofText("a template with a variable", SqsSinkConfig::checkDeduplicationId))
          .medium(
              "Deduplication id",
              "On FIFO queues, a template for the deduplication id, such as"
                  + " ${header.event-id}. SQS drops a message whose id it has seen in the last"
                  + " five minutes, so different messages need different ids. If this is unset or"
                  + " a variable has no value, an envelope's meta.id is used. Ordinary messages then get a digest of their body and offset."
                  + " A record with the header bq-replay-bypass always gets that digest.");

  static final Setting<Boolean> CONTENT_DEDUPLICATION =
      Setting.flag("sqs.content.based.deduplication", false)
          .low(
              "Content-based deduplication",
              "On FIFO queues, whether SQS derives the deduplication id from the body, and so drops a message that repeats a body"
                  + " within five minutes. The queue must have content-based deduplication enabled. If false, sqs.message.deduplication.id applies.");

  static final Setting<Boolean> PACK =
      Setting.flag("sqs.pack", true)
          .low(
              "Pack what does not fit",
              "Whether to encode what SQS would refuse. True sends binary bodies as "
                  + "Base64, and packs excess or illegal headers into the attribute bq-packed. "
                  + "Only this project's SQS source decodes such messages. False drops those "
                  + "headers and dead-letters those bodies.");

  /** The batch size limit. Its maximum is SQS's limit for all messages of a batch together. */
  static final Setting<Integer> BATCH_BYTES =
      Setting.integer("sqs.batch.bytes", QUEUE_DECIDES, Range.between(0, 1024 * 1024))
          .low(
              "Batch bytes",
              "The byte limit of a batch of up to ten messages, attributes included. 0 means the queue's MaximumMessageSize. A message above this limit is sent alone.");

  /**
   * The number of sending threads. The default allows about 30,000 messages a second at 20 ms a
   * call.
   */
  static final Setting<Integer> SEND_THREADS =
      Setting.integer("sqs.send.threads", 64, Range.between(1, 256))
          .low(
              "Send threads",
              "How many batches a task sends in parallel. sqs.max.connections also limits this number, but not below 16. A FIFO message group is in only one batch at a"
                  + " time. If the sink sends to several queues, no queue uses more than three quarters of the threads.");

  public static final ConfigDef CONFIG_DEF = define();

  private final SqsSettings settings;
  private final NameTemplate destination;
  private final @Nullable NameTemplate groupId;
  private final @Nullable NameTemplate deduplicationId;

  /**
   * @param props the connector's or the task's settings
   */
  SqsSinkConfig(Map<String, String> props) {
    super(CONFIG_DEF, props);
    this.settings = new SqsSettings(this);
    this.destination = NameTemplate.parse(QUEUE.key(), QUEUE.of(this), VARIABLES);
    this.groupId = TemplateVariables.in(this, GROUP_ID.key());
    this.deduplicationId = TemplateVariables.in(this, DEDUPLICATION_ID.key());
  }

  private static void checkDeduplicationId(String key, String value) {
    if (NameTemplate.parse(key, value, VARIABLES).isFixed()) {
      throw new ConfigException(
          key,
          value,
          "is constant, so SQS would drop all messages but the first; use a variable "
              + "such as ${header.event-id}");
    }
  }

  private static ConfigDef define() {
    ConfigDef def = new ConfigDef();
    new ConfigSection(def, "Queue")
        .add(QUEUE)
        .allowedNames(QUEUE)
        .add(GROUP_ID, DEDUPLICATION_ID, CONTENT_DEDUPLICATION, PACK, BATCH_BYTES, SEND_THREADS);
    SqsSettings.define(def);
    return defineCommon(def);
  }

  @Override
  public NameTemplate destination() {
    return destination;
  }

  @Override
  public NativeFields nativeFields() {
    return SqsBinding.FIELDS;
  }

  @Override
  protected boolean deduplicatesById() {
    return true;
  }

  @Override
  public String destinationSetting() {
    return QUEUE.key();
  }

  /**
   * Returns a pattern that forbids ARNs, unless the template itself is an ARN, since a record could
   * otherwise reach another account's queues.
   */
  @Override
  protected List<String> reservedNames() {
    return QUEUE.of(this).startsWith("arn:") ? List.of() : List.of("arn:*");
  }

  /** The queue that every record goes to; empty where it depends on the record. */
  Optional<SqsQueue> fixedQueue() {
    return destination.isFixed()
        ? Optional.of(SqsQueue.parse(QUEUE.key(), QUEUE.of(this)))
        : Optional.empty();
  }

  /**
   * Returns a queue from which to derive the region and endpoint: the fixed queue, or the template
   * with sample values. The list is empty if the region or endpoint varies by record.
   */
  List<SqsQueue> sampleQueues() {
    SqsQueue one = SqsQueue.parse(QUEUE.key(), destination.render(QueueTemplate.SAMPLE));
    SqsQueue other = SqsQueue.parse(QUEUE.key(), destination.render("2"));
    return one.isBeside(other) ? List.of(one) : List.of();
  }

  SqsClients open() throws BrokerException {
    return SqsClients.open(settings, QUEUE.key(), sampleQueues());
  }

  SqsSettings settings() {
    return settings;
  }

  @Nullable NameTemplate groupId() {
    return groupId;
  }

  @Nullable NameTemplate deduplicationId() {
    return deduplicationId;
  }

  /** Returns the byte limit of a batch for a queue with this {@code MaximumMessageSize}. */
  int batchBytes(int maxMessageBytes) {
    int set = BATCH_BYTES.of(this);
    return set == QUEUE_DECIDES ? maxMessageBytes : set;
  }

  int sendThreads() {
    return SqsSettings.calls(SEND_THREADS.of(this), settings().maxConnections());
  }
}
