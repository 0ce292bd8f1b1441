package com.babelqueue.connect.sink.sqs;

import static org.apache.kafka.common.config.ConfigDef.NO_DEFAULT_VALUE;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.ConfigSection;
import com.babelqueue.connect.broker.sqs.SqsClients;
import com.babelqueue.connect.broker.sqs.SqsQueue;
import com.babelqueue.connect.broker.sqs.SqsSettings;
import com.babelqueue.connect.config.NameTemplate;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.sink.SinkConfig;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the SQS sink: the queue, how it is written, and everything that {@link
 * SqsSettings} and {@link SinkConfig} share with other connectors. Immutable; any thread may read
 * it.
 */
public final class SqsSinkConfig extends SinkConfig {
  /** Means the queue's own attribute. */
  private static final int QUEUE_DECIDES = 0;

  static final Setting<String> QUEUE =
      Setting.text("sqs.queue", NO_DEFAULT_VALUE, new QueueTemplate(VARIABLES))
          .high(
              "Queue",
              "The queue to write, by name, URL or ARN, or a template that names one for each record. A record whose "
                  + "queue does not exist is a record fault where this is a template, and fails the task where it is "
                  + "not.");

  static final Setting<String> GROUP_ID =
      Setting.text("sqs.message.group.id", null, new NameTemplate.Validator(VARIABLES))
          .medium(
              "Message group",
              "The message group of each record. On FIFO queues SQS keeps the order inside a group; without this key, and "
                  + "for a record that has no value for a variable of it, the queue's name is the group. ${key} keeps the "
                  + "order of each key, as the topic does. On standard queues a group brings no order, but SQS then does "
                  + "not let one with many messages delay the others (fair queues). Of a text that SQS does not take, "
                  + "such as one with a space, the SHA-256 digest is the group.");

  static final Setting<Boolean> CONTENT_DEDUPLICATION =
      Setting.flag("sqs.content.based.deduplication", false)
          .low(
              "Content-based deduplication",
              "On FIFO queues, whether SQS makes the deduplication id from the body, which the queue must allow. "
                  + "Without it the id is meta.id. Either way SQS swallows a second message of the same id within five "
                  + "minutes.");

  static final Setting<Boolean> PACK =
      Setting.flag("sqs.pack", false)
          .low(
              "Pack what does not fit",
              "Whether headers beyond SQS's ten attributes, headers that it refuses, and bodies that are no text (as "
                  + "Base64) travel all the same, described in the attribute bq-packed. The SQS source of this project "
                  + "undoes it by itself; for other readers leave this off: such headers are then left behind, and such "
                  + "records are faulty.");

  /** SQS's limit for all messages of one batch together. */
  static final Setting<Integer> BATCH_BYTES =
      Setting.integer("sqs.batch.bytes", QUEUE_DECIDES, Range.between(0, 1024 * 1024))
          .low(
              "Batch bytes",
              "The most bytes of one batch of up to ten messages, attributes included; 0 takes the queue's own limit of "
                  + "a single message, which no server exceeds in a batch. A larger message travels alone.");

  /** Hides a call to SQS of about 20 ms well enough for some 30,000 messages a second. */
  static final Setting<Integer> SEND_THREADS =
      Setting.integer("sqs.send.threads", 64, Range.between(1, 256))
          .low(
              "Send threads",
              "How many batches are sent at the same time, if there are so many. A FIFO message group is never in two of "
                  + "them. Fewer where sqs.max.connections is short.");

  /** Every key of the connector. */
  public static final ConfigDef CONFIG_DEF = define();

  private final SqsSettings settings;
  private final NameTemplate destination;
  private final @Nullable NameTemplate groupId;

  /**
   * @param props the connector's or the task's settings
   */
  SqsSinkConfig(Map<String, String> props) {
    super(CONFIG_DEF, props);
    this.settings = new SqsSettings(this);
    this.destination = NameTemplate.parse(QUEUE.key(), QUEUE.of(this), VARIABLES);
    this.groupId =
        GROUP_ID.of(this) == null
            ? null
            : NameTemplate.parse(GROUP_ID.key(), GROUP_ID.of(this), VARIABLES);
  }

  private static ConfigDef define() {
    ConfigDef def = new ConfigDef();
    new ConfigSection(def, "Queue")
        .add(QUEUE)
        .allowedNames(QUEUE)
        .add(GROUP_ID, CONTENT_DEDUPLICATION, PACK, BATCH_BYTES, SEND_THREADS);
    SqsSettings.define(def);
    return defineCommon(def);
  }

  @Override
  public NameTemplate destination() {
    return destination;
  }

  @Override
  protected boolean deduplicatesById() {
    return true;
  }

  @Override
  public String destinationSetting() {
    return QUEUE.key();
  }

  /** A name is one of this account's queues; an ARN would lead to any other. */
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
   * What the settings tell of where the queues are: the fixed one, or any one of a template that
   * leaves region and server to no record.
   */
  List<SqsQueue> places() {
    SqsQueue one = SqsQueue.parse(QUEUE.key(), destination.render(QueueTemplate.SAMPLE));
    SqsQueue other = SqsQueue.parse(QUEUE.key(), destination.render("2"));
    return one.isBeside(other) ? List.of(one) : List.of();
  }

  /** Builds clients; see {@link SqsClients#open}. */
  SqsClients open() throws BrokerException {
    return SqsClients.open(settings, QUEUE.key(), places());
  }

  SqsSettings settings() {
    return settings;
  }

  /** Null where the queue's name is the group. */
  @Nullable NameTemplate groupId() {
    return groupId;
  }

  /** The most bytes of a batch to a queue that takes single messages of this size. */
  int batchBytes(int maxMessageBytes) {
    int set = BATCH_BYTES.of(this);
    return set == QUEUE_DECIDES ? maxMessageBytes : set;
  }

  /** How many calls may send at once. */
  int sendThreads() {
    return SqsSettings.calls(SEND_THREADS.of(this), settings().maxConnections());
  }
}
