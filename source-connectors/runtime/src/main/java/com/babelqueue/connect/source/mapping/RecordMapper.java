package com.babelqueue.connect.source.mapping;

import com.babelqueue.connect.broker.BrokerBinding;
import com.babelqueue.connect.broker.idempotency.IdempotencyKeys;
import com.babelqueue.connect.broker.kafka.TopicStates;
import com.babelqueue.connect.broker.message.MessageFormat;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.TransformChain;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.EnvelopeScanner;
import com.babelqueue.connect.envelope.PutAsideHeaders;
import com.babelqueue.connect.envelope.Refusal;
import com.babelqueue.connect.envelope.VersionGate;
import com.babelqueue.connect.logging.EscapingLogger;
import com.babelqueue.connect.source.Delivery;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.SourceConfig.AttemptsWrite;
import com.babelqueue.connect.source.SourceConfig.OversizePolicy;
import com.babelqueue.connect.source.SourceConfig.PoisonPolicy;
import com.babelqueue.connect.source.settings.HeaderFormat;
import com.babelqueue.connect.source.watch.MessageRecord;
import com.babelqueue.connect.source.watch.RecordOrigin;
import java.time.Clock;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Maps a delivery to a record, a dead letter or another outcome. It checks the schema version and
 * the envelope where {@code message.format} calls for that, and then whether Kafka is known to
 * refuse the record (GATE-1, CON-4, POI-1).
 *
 * <p>Used by the engine's thread, and as a {@link RecordOrigin} by Connect's threads.
 */
public final class RecordMapper implements RecordOrigin {
  private static final EscapingLogger LOG = EscapingLogger.of(RecordMapper.class);

  private static final RecordMappingResult OUT_OF_MEMORY =
      new RecordMappingResult.Return(
          new Poison(
              Poison.INTERNAL,
              "The worker ran out of memory; raise its heap or lower "
                  + SourceConfig.MAX_IN_FLIGHT_BYTES));

  private final BrokerBinding binding;
  private final Clock clock;
  private final MessageFormat format;
  private final EnvelopeScanner scanner;
  private final RecordValues values;
  private final DeadLetters deadLetters;
  private final boolean hasTransforms;
  private final TransformChain chain;
  private final Function<String, Optional<String>> finalTopics;
  private final RecordHeaders headers;
  private final SourceMarks marks;
  private final TopicChoice topics;
  private final KeySource key;
  private final HeaderFormat keyFormat;
  private final RecordTimes times;
  private final int maxRecordBytes;
  private final long largestMessage;
  private final int maxDeliveries;
  private final PoisonPolicy poisonPolicy;
  private final OversizePolicy oversizePolicy;
  private final AttemptsWrite attemptsWrite;

  /**
   * Creates a mapper with one clock.
   *
   * @param states the cached topic metadata; null if topics are not looked up in Kafka
   */
  public RecordMapper(
      SourceConfig config, BrokerBinding binding, @Nullable TopicStates states, Clock clock) {
    this(config, binding, states, clock, clock);
  }

  /**
   * Creates a mapper with separate clocks.
   *
   * @param clock the clock against which messages' times are checked
   * @param timestampClock the clock for records' timestamps; a preview passes a fixed clock
   */
  public RecordMapper(
      SourceConfig config,
      BrokerBinding binding,
      @Nullable TopicStates states,
      Clock clock,
      Clock timestampClock) {
    this.binding = binding;
    this.clock = clock;
    this.headers = new RecordHeaders(config, binding);
    this.marks = new SourceMarks(config);
    this.topics = new TopicChoice(config, states);
    this.key = new KeySource(config);
    this.keyFormat = config.keyFormat();
    this.times = new RecordTimes(config, clock, timestampClock);
    this.maxRecordBytes = SourceConfig.MAX_RECORD_BYTES.of(config);
    this.largestMessage = config.largestMessage();
    this.maxDeliveries = SourceConfig.MAX_DELIVERIES.of(config);
    this.poisonPolicy = config.poisonPolicy();
    this.oversizePolicy = config.oversizePolicy();
    this.attemptsWrite = config.attemptsWrite();
    this.format = config.messageFormat();
    this.scanner = MessageFormat.scanner(config);
    this.hasTransforms = config.hasTransforms();
    this.chain = ConnectorSettings.of(config).transforms();
    this.finalTopics = chain.finalTopics();
    this.values = new RecordValues(config);
    this.deadLetters = new DeadLetters(config, headers, topics, values, timestampClock);
  }

  /** Whether the message came through this source's bridge from the topic of its own record. */
  public boolean isEcho(Delivery delivery) {
    return marks.isEcho(delivery, this::finalTopic);
  }

  /** Returns the topic of the message's record after the transforms; empty if that is unknown. */
  private Optional<String> finalTopic(Delivery delivery) {
    String topic = topics.ofQueue(delivery);
    if (topic.isEmpty()
        && map(delivery) instanceof RecordMappingResult.Produce produce
        && produce.poison() == null) {
      topic = produce.record().topic();
    }
    return topic.isEmpty() ? Optional.empty() : finalTopics.apply(topic);
  }

  /** Maps any delivery; an exception caused by the message becomes a poison result. */
  public RecordMappingResult map(Delivery delivery) {
    return map(delivery, () -> false);
  }

  /**
   * Maps a delivery that can be requeued.
   *
   * @param mayRetry whether to requeue the message after an OutOfMemoryError, which other messages
   *     may have caused
   */
  public RecordMappingResult map(Delivery delivery, BooleanSupplier mayRetry) {
    return map(delivery, mayRetry, 0);
  }

  /**
   * Maps a message that is retried without a requeue.
   *
   * @param retries the retries so far, which count as deliveries for {@code max.deliveries}
   */
  public RecordMappingResult mapAgain(Delivery delivery, int retries) {
    return map(delivery, () -> false, retries);
  }

  private RecordMappingResult map(Delivery delivery, BooleanSupplier mayRetry, int retries) {
    if (delivery.ranOutOfMemory() && mayRetry.getAsBoolean()) {
      return OUT_OF_MEMORY;
    }
    Poison fault;
    try {
      return mapped(delivery, delivery.deliveryCount() + retries);
    } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
      if (e instanceof OutOfMemoryError && mayRetry.getAsBoolean()) {
        return OUT_OF_MEMORY;
      }
      LOG.debug("No record can be made of {}", delivery, e);
      fault = Poison.of(e);
    }
    try {
      return poison(delivery, fault);
    } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
      return deadLetter(delivery, fault);
    }
  }

  private RecordMappingResult mapped(Delivery delivery, int deliveries) {
    if (delivery.refusedBytes() > 0) {
      return notLoaded(delivery);
    }
    if (delivery.fault() != null) {
      Poison unreadable = new Poison(Poison.UNREADABLE, delivery.fault());
      return delivery.isWhole() || poisonPolicy == PoisonPolicy.REJECT
          ? poison(delivery, unreadable)
          : new RecordMappingResult.Return(unreadable);
    }
    if (format != MessageFormat.RAW
        && binding.gated()
        && !VersionGate.passes(delivery.versionField())) {
      return poison(
          delivery,
          new Poison(
              Poison.GATE,
              "The schema version in the message's header or field is not 1, the only version that this connector supports"));
    }
    if (exceedsMaxDeliveries(deliveries)) {
      return poison(
          delivery,
          new Poison(
              Poison.MAX_DELIVERIES,
              "Delivered "
                  + deliveries
                  + " times, more than the max.deliveries of "
                  + maxDeliveries));
    }
    Envelope envelope = format.envelopeOf(delivery.body(), scanner);
    if (envelope == null) {
      return withoutEnvelope(delivery, null);
    }
    Refusal refusal = envelope.refusal();
    if (refusal != null) {
      return poison(delivery, Poison.of(envelope, refusal));
    }
    return accepted(delivery, envelope);
  }

  public boolean hasMaxDeliveries() {
    return maxDeliveries > 0;
  }

  /** Whether this many deliveries, retries included, exceed {@code max.deliveries}. */
  public boolean exceedsMaxDeliveries(int deliveries) {
    return hasMaxDeliveries() && deliveries > maxDeliveries;
  }

  private RecordMappingResult notLoaded(Delivery delivery) {
    String detail =
        "The message's body of "
            + delivery.refusedBytes()
            + " bytes exceeds "
            + SourceConfig.MAX_RECEIVE_BYTES
            + "="
            + largestMessage
            + "; raise that setting and the worker's heap, or remove the message";
    Poison tooLarge = new Poison(Poison.TOO_LARGE, detail);
    if (oversizePolicy == OversizePolicy.FAIL) {
      return new RecordMappingResult.Fail(tooLarge);
    }
    if (oversizePolicy == OversizePolicy.REJECT || poisonPolicy == PoisonPolicy.REJECT) {
      return new RecordMappingResult.Reject(tooLarge);
    }
    // The stream keeps the message, so the dead letter needs only the message's offset.
    return delivery.position() == null
        ? new RecordMappingResult.Return(tooLarge)
        : deadLetter(
            delivery,
            new Poison(Poison.TOO_LARGE, "Left at offset " + delivery.position() + ". " + detail));
  }

  /**
   * Maps a message whose record was dropped and that is too near its delivery limit to be requeued.
   */
  public RecordMappingResult atDeliveryLimit(Delivery delivery) {
    Poison limit =
        new Poison(
            Poison.DELIVERY_LIMIT,
            "The message's record was dropped on delivery "
                + delivery.deliveryCount()
                + ", and the broker's delivery limit is "
                + delivery.deliveryLimit());
    // Even poison.policy=fail writes a dead letter here: each restart would use up one of the
    // last deliveries.
    return poisonPolicy == PoisonPolicy.REJECT
        ? new RecordMappingResult.Reject(limit)
        : withoutHold(deadLetter(delivery, limit), delivery, limit);
  }

  /** Whether {@code poison.policy} lets the original of a message into the dead-letter topic. */
  public boolean writesDeadLetters() {
    return poisonPolicy != PoisonPolicy.REJECT && poisonPolicy != PoisonPolicy.FAIL;
  }

  /**
   * Maps a message that its broker is about to drop to a dead letter, without trying its record.
   * Returns null if it can have no dead letter, so that its record is its only chance.
   */
  public @Nullable RecordMappingResult beforeDrop(Delivery delivery) {
    if (!delivery.isWhole() || delivery.refusedBytes() > 0) {
      return null;
    }
    Poison limit =
        new Poison(
            Poison.DELIVERY_LIMIT,
            "Delivered %d times, as by restarts of a failed task, and the broker may drop it at the delivery limit of %d. The message itself may be valid. %s"
                .formatted(
                    delivery.deliveryCount(), delivery.deliveryLimit(), delivery.limitAdvice()));
    RecordMappingResult letter = deadLetter(delivery, limit);
    if (letter instanceof RecordMappingResult.Hold || letter instanceof RecordMappingResult.Fail) {
      letter = inParts(delivery, limit);
    }
    return letter instanceof RecordMappingResult.Produce
            || letter instanceof RecordMappingResult.InParts
        ? letter
        : null;
  }

  /** Maps a message whose record was refused, according to {@code poison.policy}. */
  public RecordMappingResult refused(Delivery delivery) {
    return withoutHold(refuse(delivery, Poison.OF_REFUSED), delivery, Poison.OF_REFUSED);
  }

  /**
   * Turns a {@code Hold} result into a split dead letter, since the message would not become an
   * ordinary record even if {@code max.record.bytes} were raised.
   */
  private RecordMappingResult withoutHold(
      RecordMappingResult result, Delivery delivery, Poison poison) {
    return result instanceof RecordMappingResult.Hold ? inParts(delivery, poison) : result;
  }

  @Override
  public List<SourceRecord> letterOfRefused(Delivery delivery) {
    if (!writesDeadLetters()) {
      return List.of();
    }
    InboundMessage message = ordinary(delivery);
    SourceRecord whole = deadLetters.whole(message, Poison.OF_REFUSED);
    return deadLetters.fits(whole)
        ? List.of(whole)
        : deadLetters.inParts(message, Poison.OF_REFUSED);
  }

  @Override
  public void keylessLetterRefused() {
    deadLetters.generateKeys();
  }

  @Override
  public boolean hasTransforms() {
    return hasTransforms;
  }

  @Override
  public List<SourceRecord> transformed(Delivery delivery, SourceRecord before, SourceRecord copy) {
    return PutAsideHeaders.areOf(copy)
        ? deadLetters.routed(ordinary(delivery), before.topic(), times.withRecentTime(copy))
        : List.of(
            marks.markCopy(
                values.withoutBase64(before.value(), times.afterTransform(copy)), before));
  }

  @Override
  public @Nullable Object forConverter(@Nullable Object value, Delivery delivery) {
    return values.forConverter(value, delivery);
  }

  @Override
  public @Nullable Schema wrapperOf(@Nullable Schema letter) {
    return values.wraps(letter) ? RecordValues.WRAPPED_LETTER : null;
  }

  @Override
  public boolean routesRecordsTo(String topic, Delivery delivery, long timestamp) {
    return chain.renamesOf(topics.ofQueue(delivery), timestamp).contains(topic);
  }

  private RecordMappingResult accepted(Delivery delivery, Envelope envelope) {
    InboundMessage message = new InboundMessage(delivery, binding.fields(), envelope, false);
    String destination = topics.of(message);
    Poison refusal = topics.refusal(destination);
    if (refusal != null) {
      return poison(delivery, refusal);
    }
    RecordTimes.Stamp stamp = times.ofEnvelope(delivery, envelope);
    if (stamp == null) {
      return poison(delivery, times.tooFarAhead());
    }
    int attempts = binding.attemptsRule().reconcile(envelope.attempts(), delivery.attemptsField());
    byte[] value =
        attemptsWrite == AttemptsWrite.BOTH && attempts != envelope.attempts()
            ? envelope.edit().attempts(attempts).toBytes()
            : delivery.body();
    SourceRecord record =
        RecordValues.record(
            destination,
            keyFormat.encode(key.of(message)),
            Objects.requireNonNull(values.of(value), "internal error: an envelope is not UTF-8"),
            stamp.millis(),
            headers.of(message, envelope, attempts, stamp.replaced()));
    refusal = topics.refusalByKafka(destination, record.key() == null);
    if (refusal != null) {
      return poison(delivery, refusal);
    }
    return sized(
        new MessageRecord(marks.mark(record, delivery), delivery, this),
        null,
        IdempotencyKeys.ofEnvelope(envelope.id()));
  }

  private RecordMappingResult poison(Delivery delivery, Poison poison) {
    return switch (poisonPolicy) {
      case REJECT -> new RecordMappingResult.Reject(poison);
      case FAIL -> new RecordMappingResult.Fail(poison);
      case DEAD_LETTER_TOPIC -> deadLetter(delivery, poison);
      case FORWARD -> withoutEnvelope(delivery, poison);
    };
  }

  /**
   * Maps a message to its dead letter. If the topic would refuse the dead letter, the message stays
   * on its queue, since an unwritable record blocks all other records.
   */
  private RecordMappingResult deadLetter(Delivery delivery, Poison poison) {
    SourceRecord letter = deadLetters.whole(ordinary(delivery), poison);
    Poison refusal = topics.letterRefusedByKafka(letter.topic());
    if (refusal != null) {
      return new RecordMappingResult.Return(refusal);
    }
    RecordMappingResult sized = sized(new MessageRecord(letter, delivery, this), poison, "");
    // The dead-letter topic's limit may be below max.record.bytes.
    return sized instanceof RecordMappingResult.Produce && !deadLetters.fits(letter)
        ? inParts(delivery, poison)
        : sized;
  }

  private InboundMessage ordinary(Delivery delivery) {
    return new InboundMessage(delivery, binding.fields(), null, format != MessageFormat.BABELQUEUE);
  }

  /**
   * Maps an oversized message after the wait of {@code oversize.policy=hold}.
   *
   * @param tooLarge why the message was held
   */
  public RecordMappingResult afterHold(Delivery delivery, Poison tooLarge) {
    return switch (poisonPolicy) {
      case REJECT -> new RecordMappingResult.Reject(tooLarge);
      case FAIL -> new RecordMappingResult.Fail(tooLarge);
      case DEAD_LETTER_TOPIC, FORWARD -> inParts(delivery, tooLarge);
    };
  }

  private RecordMappingResult inParts(Delivery delivery, Poison poison) {
    List<SourceRecord> parts =
        deadLetters.inParts(ordinary(delivery), poison).stream()
            .<SourceRecord>map(part -> new MessageRecord(part, delivery, this))
            .toList();
    return parts.isEmpty()
        ? new RecordMappingResult.Return(poison)
        : new RecordMappingResult.InParts(parts, poison);
  }

  /**
   * Maps a message whose body is passed on without being parsed as an envelope.
   *
   * @param forwarded the poison reason if {@code poison.policy=forward} applies; otherwise null
   */
  private RecordMappingResult withoutEnvelope(Delivery delivery, @Nullable Poison forwarded) {
    InboundMessage message = ordinary(delivery);
    String destination = topics.of(message);
    Poison refusal = topics.refusal(destination);
    if (refusal != null) {
      return refuse(delivery, Objects.requireNonNullElse(forwarded, refusal));
    }
    SchemaAndValue value = values.of(message.body());
    if (value == null) {
      return refuse(delivery, RecordValues.NO_TEXT);
    }
    SourceRecord record =
        RecordValues.record(
            destination,
            keyFormat.encode(key.of(message)),
            value,
            times.ofMessage(delivery),
            headers.ofRaw(message));
    refusal = topics.refusalByKafka(destination, record.key() == null);
    if (refusal != null) {
      return refuse(delivery, refusal);
    }
    Object id = message.isRaw() ? message.head().properties().get(MessageProperty.ID) : null;
    return sized(
        new MessageRecord(marks.mark(record, delivery), delivery, this),
        null,
        IdempotencyKeys.ofMessage(delivery.queue(), null, id));
  }

  /**
   * Applies {@code poison.policy} to a message that cannot be forwarded; {@code forward} then
   * writes a dead letter.
   */
  private RecordMappingResult refuse(Delivery delivery, Poison poison) {
    return poisonPolicy == PoisonPolicy.FORWARD
        ? deadLetter(delivery, poison)
        : poison(delivery, poison);
  }

  private RecordMappingResult sized(
      SourceRecord record, @Nullable Poison poison, @Nullable String idempotencyKey) {
    long size = poison == null ? RecordSize.upperBound(record) : deadLetters.size(record);
    if (size <= maxRecordBytes) {
      return new RecordMappingResult.Produce(
          record, poison, Objects.requireNonNullElse(idempotencyKey, ""));
    }
    Poison tooLarge =
        new Poison(
            Poison.TOO_LARGE,
            "The record would take "
                + size
                + " bytes, more than "
                + SourceConfig.MAX_RECORD_BYTES
                + "="
                + maxRecordBytes
                + "; to deliver the message, raise that setting, producer.override.max.request.size and the topic's max.message.bytes");
    return switch (oversizePolicy) {
      case HOLD -> new RecordMappingResult.Hold(tooLarge);
      case REJECT -> new RecordMappingResult.Reject(tooLarge);
      case FAIL -> new RecordMappingResult.Fail(tooLarge);
    };
  }

  /** How many seconds ago a message was sent; -1 if it has no broker timestamp. */
  public double ageOf(Delivery delivery) {
    Long sent = MessageTime.sent(delivery);
    return sent == null ? -1 : Math.max(0, clock.millis() - sent) / 1e3;
  }
}
