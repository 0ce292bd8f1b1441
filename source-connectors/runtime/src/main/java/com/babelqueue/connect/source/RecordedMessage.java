package com.babelqueue.connect.source;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message whose record is in Kafka or on its way there, as its {@link QueueOffset} knows it. All
 * fields that change are guarded by the lock of that.
 */
final class RecordedMessage {
  /** Stands for every message where nobody keeps offsets. */
  static final RecordedMessage NONE = new RecordedMessage(null, "", 0, new RecordProgress());

  private final @Nullable QueueOffset offset;

  /** See {@link MessageIdentity}. */
  final String identity;

  /** Which start of a task brought it to Kafka. */
  final long start;

  /** How far the records are that were made of it. */
  private final RecordProgress progress;

  /** The delivery that settles it; null when its session is over and no other has come yet. */
  @Nullable Delivery latest;

  /** Its place among those that Connect was given; 0 before. */
  long position;

  /** Whether Connect is done with its record: in Kafka, or dropped on purpose. */
  boolean decided;

  /** Whether an offset that Connect stored has named it. */
  boolean stored;

  /** Whether the broker has certainly let go of it. */
  boolean settled;

  /** Whether others have the same identity, so that nobody can say which of them a delivery is. */
  boolean ambiguous;

  /** Whether it is known no more, see {@link KnownMessages#forget}. */
  boolean forgotten;

  /** The one that came before it with the same identity; see {@link KnownMessages}. */
  @Nullable RecordedMessage older;

  /** The one that came after it with the same identity. */
  @Nullable RecordedMessage newer;

  /** Since when, in epoch ms, it may come again; meaningless while {@link #latest} is there. */
  long inDoubtSince;

  /** Its redeliveries, and the message that it is a copy of, which wait until it is decided. */
  private List<Delivery> waiting = List.of();

  RecordedMessage(
      @Nullable QueueOffset offset, String identity, long start, RecordProgress progress) {
    this.offset = offset;
    this.identity = identity;
    this.start = start;
    this.progress = progress;
  }

  /** Whether its broker numbers messages, so that no other one can have its identity. */
  boolean isNumbered() {
    return !MessageIdentity.isOfContent(identity);
  }

  /** Whether Connect has its record, or had. */
  boolean isWithConnect() {
    return decided || progress.takenAs() > 0;
  }

  /** Whether an offset has to name it, since it may come again and would be recognised. */
  boolean isNamed() {
    return !settled && !ambiguous && !forgotten;
  }

  /** Whether it may be in Kafka, and nobody knows whether the broker will deliver it again. */
  boolean isInDoubt() {
    return latest == null && !settled && !ambiguous;
  }

  /** Has a redelivery settled once that is right. */
  void await(Delivery redelivery) {
    if (waiting.isEmpty()) {
      waiting = new ArrayList<>(1);
    }
    waiting.add(redelivery);
  }

  /** Those that waited; they wait no more. */
  List<Delivery> takeWaiting() {
    List<Delivery> all = waiting;
    waiting = List.of();
    return all;
  }

  /**
   * Connect is done with the record. Engine's thread.
   *
   * @return deliveries that waited for it, which are to be settled as well
   */
  List<Delivery> decided() {
    return offset == null ? List.of() : offset.decided(this);
  }

  /**
   * Whether a delivery must stay unsettled until a copy of it, which is on its way, is {@link
   * #decided}. After a crash both come again and one is skipped; the copy alone would be taken for
   * the message that the offset names. Engine's thread.
   */
  boolean waitsForCopy(Delivery delivery) {
    return offset != null && offset.waitsForCopy(this, delivery);
  }

  /**
   * The broker has settled the message. Any thread.
   *
   * @param by the delivery whose handle it was
   * @param forGood see {@link Receiver#isGoneForGood}
   */
  void settled(Delivery by, boolean forGood) {
    if (offset != null) {
      offset.settled(this, by, forGood);
    }
  }

  /** Whether its record may be in Kafka, or still get there although the task ends. */
  boolean needsMark() {
    return offset != null && isWithConnect();
  }

  /**
   * A record of it goes to Connect. Engine's thread, in the order of the records.
   *
   * @return the partition and the offset to go with it; null where nobody keeps offsets
   */
  Map.@Nullable Entry<Map<String, String>, Map<String, Object>> handOver() {
    return offset == null ? null : offset.handOver(this, progress.handedOver());
  }
}
