package com.babelqueue.connect.transforms;

import com.babelqueue.connect.config.EnumSetting;
import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.envelope.AsciiWhitespace;
import com.babelqueue.connect.envelope.AttemptsRule;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.HeaderText;
import com.babelqueue.connect.envelope.RecordBody;
import java.util.Iterator;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;

/**
 * Combines a broker's delivery count and the envelope's counter by that broker's rule (KFK-4,
 * SQS-5, ASB-3, PUL-3, ART-3, RMQ-4), and writes the result to the header, the body or both
 * (CON-4).
 *
 * <p>The count is read from a record header, so it also works with other connectors' records.
 * Connect calls it from one thread at a time.
 *
 * @param <R> source or sink record
 */
public final class ReconcileAttempts<R extends ConnectRecord<R>> extends EnvelopeTransform<R> {
  /** The summary of this transform for the generated docs. */
  public static final String OVERVIEW_DOC =
      "Reconcile the attempts counter of a BabelQueue envelope with the delivery count of the broker it"
          + " came from, which is read from a record header.";

  private static final EnumSetting<AttemptsRule> RULE_SETTING = EnumSetting.of(AttemptsRule.class);

  private enum Target {
    HEADER,
    BODY,
    BOTH
  }

  private static final Setting<String> RULE =
      Setting.text("rule", ConfigDef.NO_DEFAULT_VALUE, RULE_SETTING)
          .high(
              "How the attempt count is computed from the broker's delivery count (in "
                  + "count.header) and the envelope's attempts field. kafka uses the delivery "
                  + "count, if there is one. pulsar, artemis (AMQP) and rabbitmq use the larger "
                  + "of the two values. sqs, servicebus and artemis-jms subtract one from the "
                  + "delivery count, then use the larger. none uses only the attempts field.");

  private static final Setting<String> COUNT_HEADER =
      Setting.text("count.header")
          .medium(
              "Header that carries the broker's delivery count; if the header is repeated, its last value counts. The default depends on rule: "
                  + defaultHeaders()
                  + ".");

  private static final Setting<Target> WRITE =
      Setting.oneOf("write", Target.HEADER)
          .medium(
              "Where the attempt count is written: header (the record header bq-attempts), body (the envelope's attempts field) or both.");

  public static final ConfigDef CONFIG_DEF =
      Setting.define(baseConfig(), RULE, COUNT_HEADER, WRITE);

  private AttemptsRule rule = AttemptsRule.NONE;
  private String countHeader = AttemptsRule.NONE.countHeader();
  private Target write = Target.HEADER;

  private static String defaultHeaders() {
    StringBuilder text = new StringBuilder();
    for (AttemptsRule rule : AttemptsRule.values()) {
      if (rule != AttemptsRule.NONE) {
        text.append(text.isEmpty() ? "" : ", ")
            .append(EnumSetting.text(rule))
            .append(' ')
            .append(rule.countHeader());
      }
    }
    return text.toString();
  }

  @Override
  void configure(AbstractConfig config) {
    rule = RULE_SETTING.parse(RULE.key(), RULE.of(config));
    write = WRITE.of(config);
    String header = COUNT_HEADER.of(config);
    if (header != null && AsciiWhitespace.isBlank(header)) {
      throw new ConfigException(COUNT_HEADER.key(), header, "must not be blank");
    }
    countHeader = header == null ? rule.countHeader() : header;
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  R apply(R record, RecordBody body, Envelope envelope) {
    int attempts =
        rule.reconcile(envelope.attempts(), HeaderText.last(record.headers(), countHeader));
    Object value = write == Target.HEADER ? record.value() : body.withAttempts(envelope, attempts);
    Headers headers = record.headers();
    if (write != Target.BODY) {
      headers = withAttempts(headers, Integer.toString(attempts));
    }
    if (value == record.value() && headers == record.headers()) {
      return record;
    }
    return copy(record, value, record.timestamp(), headers);
  }

  private Headers withAttempts(Headers headers, String attempts) {
    Iterator<Header> present = headers.allWithName(ContractHeaders.ATTEMPTS);
    if (present.hasNext()
        && attempts.equals(HeaderText.of(present.next().value()))
        && !present.hasNext()) {
      return headers;
    }
    Headers changed = headers.duplicate();
    changed.remove(ContractHeaders.ATTEMPTS);
    headerType().add(changed, ContractHeaders.ATTEMPTS, attempts);
    return changed;
  }

  @Override
  public ConfigDef config() {
    return CONFIG_DEF;
  }
}
