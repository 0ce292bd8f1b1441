package com.babelqueue.connect.source.watch;

import com.babelqueue.connect.envelope.PutAsideHeaders;
import com.babelqueue.connect.source.Callers;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.watch.RecordProgress.Step;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * A message's record, or a transform's copy of that record. Through this class, the source sees the
 * transforms' output, adds dead-letter headers to records that a transform dead-letters, and keeps
 * dead letters intact. Created on the engine's thread, copied on the task's thread.
 */
public final class MessageRecord extends SourceRecord {
  private final SourceRecord content;
  private final Delivery delivery;
  private final RecordOrigin mapper;
  private final RecordProgress progress;
  private final boolean deadLetter;

  public MessageRecord(SourceRecord content, Delivery delivery, RecordOrigin mapper) {
    this(content, delivery, mapper, new RecordProgress());
  }

  private MessageRecord(
      SourceRecord content, Delivery delivery, RecordOrigin mapper, RecordProgress progress) {
    super(
        content.sourcePartition(),
        content.sourceOffset(),
        content.topic(),
        content.kafkaPartition(),
        content.keySchema(),
        content.key(),
        content.valueSchema(),
        content instanceof PartRecord ? null : content.value(),
        content.timestamp(),
        content.headers());
    this.content = content;
    this.delivery = delivery;
    this.mapper = mapper;
    this.progress = progress;
    this.deadLetter = PutAsideHeaders.areOf(content);
    progress.saw(super.value());
    progress.letterHeaders = deadLetter ? content.headers() : null;
    progress.topic = content.topic();
    progress.keylessLetter = deadLetter && content.key() == null;
  }

  public RecordProgress progress() {
    return progress;
  }

  /**
   * Returns the record to send in place of this failed one. An ordinary record is replaced by its
   * dead letter, and a dead letter by a copy that shows the transforms a null value, which nearly
   * all transforms accept. Returns null if that copy fails too, or if {@code poison.policy} is
   * reject or fail.
   */
  public @Nullable MessageRecord replacement() {
    if (!deadLetter) {
      List<SourceRecord> letter = mapper.letterOfRefused(delivery);
      return letter.isEmpty() ? null : firstOf(letter, new RecordProgress());
    }
    if (progress.hides) {
      return null;
    }
    MessageRecord letter = ofSameLetter(content);
    letter.progress.hides = true;
    return letter;
  }

  private MessageRecord firstOf(List<SourceRecord> records, RecordProgress shared) {
    shared.split = records.size() > 1 ? new SplitDeadLetter(records) : null;
    return new MessageRecord(records.get(0), delivery, mapper, shared);
  }

  public @Nullable MessageRecord nextPart() {
    SplitDeadLetter split = progress.split;
    return split != null && split.hasNext() ? ofSameLetter(split.next(progress.topic)) : null;
  }

  private MessageRecord ofSameLetter(SourceRecord record) {
    MessageRecord letter = new MessageRecord(record, delivery, mapper);
    letter.progress.split = progress.split;
    return letter;
  }

  /**
   * Notes Kafka's refusal. If this was a keyless dead letter, the topic may be compacted, so later
   * dead letters get a key. Called on the producer's thread.
   */
  void refusedByKafka() {
    if (progress.keylessLetter) {
      mapper.keylessLetterRefused();
    }
  }

  /**
   * Returns the headers. A call from outside a transform marks the end of the transforms, since
   * Connect converts the headers first.
   */
  @Override
  public Headers headers() {
    if (progress.step == Step.TRANSFORMS
        && (!mapper.hasTransforms() || Callers.transform().isEmpty())) {
      progress.step = Step.CONVERTERS;
      progress.transformed = true;
    }
    return content.headers();
  }

  /**
   * Returns the timestamp. Connect reads it only after all converters have succeeded, so this call
   * marks that step.
   */
  @Override
  public @Nullable Long timestamp() {
    if (progress.step == Step.CONVERTERS) {
      progress.step = Step.PRODUCER;
    }
    return content.timestamp();
  }

  @Override
  public @Nullable Object value() {
    if (progress.step == Step.CONVERTERS) {
      Schema wrapper = wrapper();
      Object value =
          wrapper != null
              ? new Struct(wrapper).put("body", content.value())
              : mapper.forConverter(content.value(), delivery);
      progress.saw(value);
      progress.converted = true;
      return value;
    }
    SchemaAndValue standIn = standIn();
    return standIn != null ? standIn.value() : isHidden() ? null : content.value();
  }

  @Override
  public @Nullable Schema valueSchema() {
    Schema wrapper = wrapper();
    if (wrapper != null) {
      return wrapper;
    }
    return standIn() == null && !isHidden() ? content.valueSchema() : null;
  }

  @Override
  public @Nullable Object key() {
    return standIn() == null ? content.key() : null;
  }

  @Override
  public @Nullable Schema keySchema() {
    return standIn() == null ? content.keySchema() : null;
  }

  private @Nullable Schema wrapper() {
    return deadLetter && progress.step == Step.CONVERTERS
        ? mapper.wrapperOf(content.valueSchema())
        : null;
  }

  private boolean isHidden() {
    return progress.hides && progress.step == Step.TRANSFORMS;
  }

  private @Nullable SchemaAndValue standIn() {
    return deadLetter && mapper.hasTransforms() ? StandIns.of(content) : null;
  }

  /** Wraps a transform's copy of this record, so that the copy is watched too. */
  public SourceRecord follow(SourceRecord copy) {
    return deadLetter
        ? new MessageRecord(intact(copy), delivery, mapper, progress)
        : firstOf(mapper.transformed(delivery, content, copy), progress);
  }

  /**
   * Whether a routing transform may move this dead letter to the topic. It may not if ordinary
   * records go to that topic, or once the first part of a split dead letter was sent.
   */
  private boolean mayGoTo(String topic) {
    return (progress.split == null || !progress.split.isPastFirst())
        && !mapper.routesRecordsTo(
            topic, delivery, Objects.requireNonNullElse(content.timestamp(), 0L));
  }

  private SourceRecord intact(SourceRecord copy) {
    boolean discarded =
        standIn() != null || (!topic().equals(copy.topic()) && !mayGoTo(copy.topic()));
    SourceRecord kept = discarded ? content : copy;
    SourceRecord body = progress.hides ? content : kept;
    return copy.newRecord(
        kept.topic(),
        kept.kafkaPartition(),
        kept.keySchema(),
        kept.key(),
        body.valueSchema(),
        body.value(),
        kept.timestamp(),
        new PutAsideHeaders(kept.headers()));
  }

  @Override
  public SourceRecord newRecord(
      String topic,
      @Nullable Integer partition,
      @Nullable Schema keySchema,
      @Nullable Object key,
      @Nullable Schema valueSchema,
      @Nullable Object value,
      @Nullable Long timestamp,
      Iterable<Header> headers) {
    return follow(
        super.newRecord(topic, partition, keySchema, key, valueSchema, value, timestamp, headers));
  }
}
