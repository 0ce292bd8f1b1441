package com.babelqueue.connect.sink.reinject.redrive;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.kafka.RecordWriter;
import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.broker.kafka.TopicFacts;
import com.babelqueue.connect.broker.kafka.TopicState;
import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.RecentTime;
import com.babelqueue.connect.sink.reinject.deadletter.StoredDeadLetter;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * One run of a redrive over any number of partitions. It decides each dead letter's outcome, and
 * counts the outcomes. Not thread-safe.
 */
public final class Redrive {
  /** The limit of a joined body: the size of the producer's default buffer. */
  private static final long MAX_RECORD_BYTES = 32L * 1024 * 1024;

  private final RedriveSelection selection;
  private final RedriveTarget target;
  private final Recipients recipients;
  private final TopicFacts.Lookup topics;
  private final RecordWriter writer;
  private final Clock clock;
  private final RedriveReport report = new RedriveReport();

  /**
   * The number of dead letters that are redriven or about to be, which counts towards the maximum.
   */
  private long selected;

  /** The state of each target topic, looked up once per run. */
  private final Map<String, TopicState> states = new HashMap<>();

  /** When an envelope last got the current time instead of its own, in ms since the epoch. */
  private long replacedAt;

  public Redrive(
      RedriveSelection selection,
      RedriveTarget target,
      Recipients recipients,
      TopicFacts.Lookup topics,
      RecordWriter writer,
      Clock clock) {
    this.recipients = recipients;
    this.topics = topics;
    this.selection = selection;
    this.target = target;
    this.writer = writer;
    this.clock = clock;
  }

  /**
   * Starts the redrive of a partition.
   *
   * @param end the offset at which it ends (RDV-1)
   */
  public PartitionRedrive open(TopicPartition partition, long end, Ledger ledger) {
    return new PartitionRedrive(this, partition, end, ledger, writer, largestBody());
  }

  /**
   * Returns the size limit of a joined body. The limit is at most an eighth of the heap, since the
   * parts, the joined body and the producer's copy are in memory at once.
   */
  public static long largestBody() {
    return Math.min(MAX_RECORD_BYTES, Runtime.getRuntime().maxMemory() / 8);
  }

  public Recipients recipients() {
    return recipients;
  }

  public RedriveReport report() {
    return report;
  }

  public boolean isDryRun() {
    return selection.dryRun();
  }

  /** Whether the maximum number of dead letters has been selected. */
  public boolean isSpent() {
    return selection.max() > 0 && selected >= selection.max();
  }

  /** Adds another task's redriven dead letters to the count towards the maximum. */
  public void countEarlier(long redriven) {
    selected += redriven;
  }

  boolean wasRedriven(Ledger ledger, TopicPartition partition, long offset) {
    return !selection.again() && ledger.contains(partition.partition(), offset);
  }

  /** Either a record to write, or why there is none. */
  record Decision(@Nullable ProducerRecord<byte[], byte[]> record, @Nullable Skip skip) {}

  /**
   * Decides what happens to a dead letter.
   *
   * @throws BrokerException if its target topic could not be looked up; the call can be repeated
   */
  Decision decide(StoredDeadLetter letter, Ledger ledger)
      throws BrokerException, InterruptedException {
    Envelope envelope = letter.envelope();
    boolean acceptable = envelope != null && !letter.isRestored() && isEnvelope(envelope);
    if (wasRedriven(ledger, letter.partition(), letter.offset())) {
      return new Decision(null, Skip.ALREADY_REDRIVEN);
    }
    if (!selection.filter().matches(letter)) {
      return new Decision(null, Skip.NOT_SELECTED);
    }
    if (letter.state() != StoredDeadLetter.State.WHOLE) {
      boolean missing = letter.state() == StoredDeadLetter.State.INCOMPLETE;
      return new Decision(null, missing ? Skip.INCOMPLETE : Skip.TOO_LARGE);
    }
    if (target.isTypedTopicOf(letter)) {
      return new Decision(null, Skip.TYPED);
    }
    MessageFormat format = selection.format();
    if (!acceptable && format == MessageFormat.BABELQUEUE) {
      return new Decision(null, Skip.NOT_AN_ENVELOPE);
    }
    String topic = target.topicOf(letter);
    if (topic == null) {
      return new Decision(null, Skip.NO_TARGET);
    }
    Recipients.Recipient recipient = recipients.of(letter, topic);
    if (recipient.isMissing()) {
      return new Decision(null, Skip.NO_SINK);
    }
    ReturnAddress address = recipient.address();
    String written = address == null ? topic : address.topic();
    Skip compaction = skipForCompaction(written, letter.content().key() != null);
    if (compaction != null) {
      return new Decision(null, compaction);
    }
    if (topic.equals(letter.diagnosis().originTopic())) {
      report.noteRepeat();
    }
    selected++;
    ProducerRecord<byte[], byte[]> record =
        envelope == null || !acceptable || format == MessageFormat.RAW
            ? target.raw(letter, written)
            : target.envelope(
                letter, envelope, written, format == MessageFormat.AUTO, timestampOf(envelope));
    if (address != null) {
      record.headers().add(ContractHeaders.SINK, address.header().getBytes(UTF_8));
    }
    return new Decision(record, null);
  }

  /** Returns why compaction keeps a record out of a topic; null if it does not. */
  private @Nullable Skip skipForCompaction(String topic, boolean keyed)
      throws BrokerException, InterruptedException {
    if (keyed && target.overwrite()) {
      return null;
    }
    if (!states.containsKey(topic)) {
      states.put(topic, topics.of(topic).state());
    }
    TopicState state = states.get(topic);
    if (state == TopicState.COMPACTED) {
      return keyed ? Skip.OVERWRITES : Skip.KEYLESS;
    }
    // A return topic has only retries and redrives, and so no newer value.
    return keyed && state == TopicState.UNKNOWN && !ReturnAddress.isReturnTopic(topic)
        ? Skip.MAY_OVERWRITE
        : null;
  }

  /** Returns a redriven envelope's timestamp, or null for the time of the write. */
  private @Nullable Long timestampOf(Envelope envelope) {
    long now = clock.millis();
    long created = envelope.createdAt();
    // Kafka may reject a timestamp in the future.
    boolean usable = created > 0 && created <= now;
    if (target.time() != RedriveTime.AUTO) {
      return usable && target.time() == RedriveTime.CREATED_AT ? created : null;
    }
    if (!usable || !RecentTime.isRecent(created, now)) {
      replacedAt = now;
      return now;
    }
    // Timestamps must not jump back where old dead letters are followed by recent ones.
    return Math.max(created, replacedAt);
  }

  /**
   * Whether a body is an envelope. {@code "data": []} is allowed only with a {@code dead_letter}
   * block, which shows that a consumer accepted the message.
   */
  private static boolean isEnvelope(Envelope scanned) {
    return scanned.isAcceptable()
        && (scanned.isDeadLettered() || scanned.body()[scanned.dataStart()] != '[');
  }

  /** Subtracts selected but unwritten dead letters from the count towards the maximum. */
  void unselect(int count) {
    selected -= count;
  }
}
