package com.babelqueue.connect.transforms;

import com.babelqueue.connect.config.EnumSetting;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.envelope.AttemptsRule;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.HeaderText;
import com.babelqueue.connect.envelope.RecentTime;
import com.babelqueue.connect.envelope.RecordBody;
import com.babelqueue.connect.envelope.RecordStamps;
import java.time.Clock;
import java.util.Locale;
import java.util.Objects;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.header.Headers;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Writes the contract's six Kafka headers from the envelope in the value, and makes {@code
 * meta.created_at} the record's timestamp (PRJ-1 to PRJ-5, KFK-1).
 *
 * <p>Connect calls it from one thread at a time.
 *
 * @param <R> source or sink record
 */
public final class ProjectHeaders<R extends ConnectRecord<R>> extends EnvelopeTransform<R> {
  /** The summary of this transform for the generated docs. */
  public static final String OVERVIEW_DOC =
      "Set the six bq- headers of the BabelQueue contract and the record timestamp from the envelope in"
          + " the record value.";

  private static final EnumSetting<RecordTimestamp> TIMESTAMP_SETTING =
      EnumSetting.of(RecordTimestamp.class, choice -> choice.name().toLowerCase(Locale.ROOT));

  private enum RecordTimestamp {
    AUTO,
    CREATED_AT,
    KEEP
  }

  private enum AttemptsFrom {
    BODY,
    KEEP_HEADER
  }

  private static final Setting<String> TIMESTAMP =
      Setting.text("timestamp", "auto", TIMESTAMP_SETTING)
          .medium(
              "The record's timestamp. created_at uses the envelope's meta.created_at, if"
                  + " present. A time over 59 minutes in the future is ignored, since Kafka 4 by"
                  + " default refuses timestamps over an hour ahead. auto does the same in a sink."
                  + " In a source, it puts a time that is not within an hour of now into the header"
                  + " mq_timestamp instead. keep leaves the timestamp unchanged.");

  private static final Setting<AttemptsFrom> ATTEMPTS =
      Setting.oneOf("attempts", AttemptsFrom.BODY)
          .medium(
              "Source of bq-attempts: body takes the envelope's attempts field; keep-header keeps the"
                  + " last bq-attempts header of the record when it is a non-negative integer.");

  public static final ConfigDef CONFIG_DEF = Setting.define(baseConfig(), TIMESTAMP, ATTEMPTS);

  private final Clock clock;
  private final RecordStamps stamps = new RecordStamps(RecentTime.MAX_AHEAD_MILLIS);
  private RecordTimestamp timestamp = RecordTimestamp.AUTO;
  private AttemptsRule attemptsRule = AttemptsRule.NONE;

  public ProjectHeaders() {
    this(Clock.systemUTC());
  }

  /** Creates a transform that takes the current time from this clock. */
  public ProjectHeaders(Clock clock) {
    this.clock = clock;
  }

  @Override
  void configure(AbstractConfig config) {
    timestamp = TIMESTAMP_SETTING.parse(TIMESTAMP.key(), TIMESTAMP.of(config));
    AttemptsFrom from = ATTEMPTS.of(config);
    attemptsRule = from == AttemptsFrom.KEEP_HEADER ? AttemptsRule.KAFKA : AttemptsRule.NONE;
  }

  @Override
  R apply(R record, RecordBody body, Envelope envelope) {
    Headers headers = record.headers().duplicate();
    int attempts =
        attemptsRule.reconcile(
            envelope.attempts(), HeaderText.last(headers, ContractHeaders.ATTEMPTS));
    ContractHeaders.PROJECTED.forEach(headers::remove);
    ContractHeaders.project(
        envelope, attempts, (name, text) -> headerType().add(headers, name, text));
    long created = envelope.createdAt();
    if (timestamp == RecordTimestamp.KEEP || created < 0) {
      return copy(record, record.value(), record.timestamp(), headers);
    }
    if (timestamp == RecordTimestamp.CREATED_AT
        || !(record instanceof SourceRecord)
        || stamps.next(created, clock.millis()) == created) {
      return copy(record, record.value(), ChangedRecord.timestamp(record, created, clock), headers);
    }
    if (!Objects.equals(record.timestamp(), created)
        && headers.lastWithName(RecordStamps.HEADER) == null) {
      headerType().add(headers, RecordStamps.HEADER, RecordStamps.text(created));
    }
    return copy(record, record.value(), record.timestamp(), headers);
  }

  @Override
  public ConfigDef config() {
    return CONFIG_DEF;
  }
}
