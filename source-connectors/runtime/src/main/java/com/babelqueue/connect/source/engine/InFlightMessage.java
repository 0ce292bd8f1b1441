package com.babelqueue.connect.source.engine;

import com.babelqueue.connect.envelope.PutAsideHeaders;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.engine.QueueTotals.Count;
import com.babelqueue.connect.source.mapping.Poison;
import com.babelqueue.connect.source.watch.WatchedMessage;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * The state of one message from its receipt to its settlement. Only this class changes its {@link
 * State}, in one method for each event. Owned by the engine's thread, except where a field says
 * otherwise.
 */
final class InFlightMessage extends WatchedMessage {
  /**
   * The states of a message, in their usual order. A message may skip states, and returns to {@link
   * #HELD} if its dropped record is to be retried, or if the broker fails to reject the message.
   */
  enum State {
    /**
     * The message is new, or waits for the idempotency store or for another delivery's record.
     * Connect has not been given its record.
     */
    RECEIVED,
    /**
     * Waits in {@link HeldMessages} for a retry, or in {@link GroupOrder} behind an earlier
     * message.
     */
    HELD,
    /**
     * The message's records wait for a poll or have been polled by Connect, see {@link
     * RecordHandoff}.
     */
    WRITING,
    /** Waits in a {@link StoppedQueue} to be written, for the first time or again. */
    STOPPED,
    /**
     * The message's settlement is decided, and waits in {@link Settlements} to be sent in a batch.
     */
    DECIDED,
    /** The message's settlement was sent, and the broker has not responded. */
    SETTLING,
    /**
     * The message is settled, or lost with its connection. Connect may still report a lost
     * message's record.
     */
    CLOSED
  }

  /** The states of a message's lock. It stays valid on a broker without locks. */
  private enum Lock {
    VALID,
    /** The latest renewal failed, and will be retried before the lock expires. */
    RENEWAL_FAILED,
    /** Two renewals in a row failed, so the broker redelivers the message. */
    LOST
  }

  static final Comparator<InFlightMessage> AS_RECEIVED =
      Comparator.comparingLong(message -> message.number);

  /** The sequence number within the task. */
  final long number;

  private final long receivedAt;
  private State state = State.RECEIVED;

  /** The mapper's records, until they go to the {@link RecordHandoff}. */
  private List<SourceRecord> records = List.of();

  private String topic = "";
  private String chosenTopic = "";
  private String idempotencyKey = "";
  private int unreported;
  private boolean inKafka;
  private boolean sentAlone;

  /** Whether the message's records are in the {@link RecordHandoff}, or with Connect. */
  private boolean awaitsReport;

  /** The counts of the message's queue, until they have the message's outcome. */
  private QueueTotals.@Nullable Counts counts;

  /**
   * The position of the message's last record among all records that Connect has polled; 0 until
   * that record is polled. Written by the task's thread.
   */
  private volatile long takenAs;

  boolean deadLetter;

  /** Whether the message is rejected because a filter dropped its record. */
  boolean rejectedByFilter;

  /**
   * Whether the message's record must be sent in a batch of its own. The task's thread reads this
   * field under the handoff's lock.
   */
  boolean alone;

  /**
   * Whether the message's records must not share a poll, and so a transaction, with others. Unlike
   * {@link #alone}, this waits for no report. The task's thread reads it under the handoff's lock.
   */
  boolean ownTransaction;

  /** Whether {@link LastDeliveries} has put a dead letter in place of the message's record. */
  boolean savedFromDrop;

  /** Whether the message has been in a {@link StoppedQueue}. */
  boolean wasStopped;

  /** How many times in a row the message's record was refused in a batch of its own. */
  int refusals;

  /**
   * The topic of the message's record when the message was last in a {@link StoppedQueue}. It is
   * never the dead-letter topic.
   */
  String refusedTopic = "";

  /** The ticker value of the message's next lock renewal. */
  long renewAt;

  private Lock lock = Lock.VALID;

  /** Why the latest mapping produced no ordinary record; null if it produced one. */
  @Nullable Poison poison;

  /** How often the message was retried without a requeue. */
  int retries;

  /** Whether later messages of the group no longer wait for this message. */
  boolean overtaken;

  /**
   * Wraps a new delivery.
   *
   * @param number its sequence number within the task
   * @param receivedAt the ticker value at receipt
   */
  InFlightMessage(Delivery delivery, long number, long receivedAt) {
    super(delivery);
    this.number = number;
    this.receivedAt = receivedAt;
  }

  /** Wraps a delivery of an earlier run, which cannot be settled; see {@link KeptMessages}. */
  static InFlightMessage fromMemory(Delivery delivery) {
    InFlightMessage message = new InFlightMessage(delivery, -1, 0);
    message.closed();
    return message;
  }

  @Override
  public boolean isFromMemory() {
    return number < 0;
  }

  State state() {
    return state;
  }

  void held() {
    moveTo(State.HELD);
  }

  /** Notes that the hold has ended, or that the message's settlement did not take effect. */
  void resumed() {
    moveTo(State.RECEIVED);
  }

  void stopped() {
    records = List.of();
    wasStopped = true;
    refusedTopic = deadLetter ? refusedTopic : Objects.requireNonNullElse(destination(), topic);
    refusals = isInKafka() ? 0 : refusals + (isRefusedAlone() ? 1 : 0);
    alone = !isWritten() && (alone || drop == Drop.BATCH_REFUSED);
    moveTo(State.STOPPED);
  }

  void decided() {
    moveTo(State.DECIDED);
  }

  void settling() {
    moveTo(State.SETTLING);
  }

  void closed() {
    moveTo(State.CLOSED);
    countIfReturned();
  }

  /** Counts a closed message as returned, unless Connect's report may yet give it an outcome. */
  void countIfReturned() {
    if (state == State.CLOSED && !awaitsReport) {
      count(Count.RETURNED);
    }
  }

  /** Counts the message as received. */
  void countIn(QueueTotals totals) {
    counts = totals.received(delivery().queue());
  }

  /** Counts the message's outcome, unless it has one already. */
  void count(Count outcome) {
    if (counts != null) {
      counts.increment(outcome);
      counts = null;
    }
  }

  /** Counts a message whose records are all in Kafka. */
  void countWritten() {
    count(deadLetter || replaced || letterHeaders() != null ? Count.DEAD_LETTERED : Count.WRITTEN);
  }

  /** Notes that no report follows, which a closed message's outcome had to wait for. */
  void endWrite() {
    awaitsReport = false;
    countIfReturned();
  }

  /**
   * Changes the state, unless the message is closed; Connect may still report a closed message's
   * record.
   */
  private void moveTo(State next) {
    if (state != State.CLOSED) {
      state = next;
    }
  }

  @Override
  public boolean isOpen() {
    return state != State.SETTLING && state != State.CLOSED;
  }

  @Override
  public boolean isWithConnect() {
    return takenAs > 0;
  }

  void renewed() {
    lock = Lock.VALID;
  }

  void renewalFailed() {
    lock = lock == Lock.VALID ? Lock.RENEWAL_FAILED : Lock.LOST;
  }

  boolean hasLostLock() {
    return lock == Lock.LOST;
  }

  long receivedAt() {
    return receivedAt;
  }

  /**
   * Starts a write attempt with the message's new records: one record, or the parts of a dead
   * letter. Connect must have reported all earlier records of this message.
   *
   * @param key the idempotency key (IDM-1); blank for none
   */
  void mapped(List<SourceRecord> made, String key) {
    records = made;
    topic = made.get(0).topic();
    idempotencyKey = key;
    unreported = made.size();
    attempt++;
    sentAlone = alone;
    inKafka = true;
    takenAs = 0;
    drop = Drop.FILTERED;
    replaced = false;
    deadLetter = PutAsideHeaders.areOf(made.get(0));
    if (chosenTopic.isEmpty() && !deadLetter) {
      chosenTopic = topic;
    }
  }

  /** Removes and returns the records for the handoff. */
  List<SourceRecord> write() {
    List<SourceRecord> all = records;
    records = List.of();
    awaitsReport = true;
    moveTo(State.WRITING);
    return all;
  }

  /** Notes the position of the message's last record among all polled records. Task's thread. */
  void taken(long count) {
    takenAs = count;
  }

  long takenAs() {
    return takenAs;
  }

  /**
   * Takes Connect's report of one record, and returns whether all the message's records are now
   * reported.
   */
  boolean reported(boolean kafkaHasIt) {
    inKafka &= kafkaHasIt;
    if (--unreported != 0) {
      return false;
    }
    if (inKafka) {
      countWritten();
    }
    awaitsReport = false;
    return true;
  }

  /** Whether Kafka has all records that were reported. */
  boolean isInKafka() {
    return inKafka;
  }

  /** Whether Kafka has all of the message's records. */
  boolean isWritten() {
    return inKafka && unreported == 0;
  }

  /** Whether Connect dropped the message's record because of a failure rather than a filter. */
  boolean isRefused() {
    // Dropping the dead letter of a refused record never counts as filtering.
    boolean lastResort = replaced || (deadLetter && wasStopped);
    return !inKafka && (lastResort || hasFailed());
  }

  boolean isRefusedAlone() {
    return isRefused() && (sentAlone || drop != Drop.BATCH_REFUSED);
  }

  /**
   * Whether the message's record was refused and is not a dead letter. Any thread, once Connect has
   * reported the record.
   */
  boolean stopsItsQueue() {
    return !deadLetter && hasFailed();
  }

  private boolean hasFailed() {
    return drop == Drop.REFUSED || drop == Drop.BATCH_REFUSED;
  }

  /**
   * Whether both messages go to the same topic. Compares the topics after the transforms if both
   * are known, and otherwise the topics that the mapper chose.
   */
  boolean sharesTopicWith(InFlightMessage other) {
    String own = destination();
    return (own == null || other.destination() == null)
        ? topic.equals(other.topic)
        : own.equals(other.destination());
  }

  String topic() {
    return topic;
  }

  /**
   * The topic first chosen for the message, before the transforms; empty if it has only had dead
   * letters.
   */
  String chosenTopic() {
    return chosenTopic;
  }

  String idempotencyKey() {
    return idempotencyKey;
  }

  /**
   * Returns the sequence number, which keeps consecutive messages adjacent in hash sets. With
   * scattered hashes, cache misses took a third of the engine's time.
   */
  @Override
  public int hashCode() {
    return Long.hashCode(number);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other;
  }
}
