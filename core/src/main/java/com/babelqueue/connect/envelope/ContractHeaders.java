package com.babelqueue.connect.envelope;

import java.util.List;
import java.util.function.BiConsumer;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * Names the Kafka headers of the BabelQueue contract, and copies ("projects") an envelope's fields
 * into them (PRJ-1, PRJ-2, PRJ-5). Stateless.
 */
public final class ContractHeaders {
  /** The header for the URN. */
  public static final String JOB = "bq-job";

  /** The header for {@code trace_id}. */
  public static final String TRACE_ID = "bq-trace-id";

  /** The header for {@code meta.id}. */
  public static final String MESSAGE_ID = "bq-message-id";

  /** The header for {@code meta.schema_version} in decimal, which {@link VersionGate} checks. */
  public static final String SCHEMA_VERSION = "bq-schema-version";

  /** The header for {@code meta.lang}. */
  public static final String SOURCE_LANG = "bq-source-lang";

  /**
   * The header for the attempts counter in decimal; on Kafka it overrides the envelope's {@code
   * attempts} (KFK-4).
   */
  public static final String ATTEMPTS = "bq-attempts";

  /**
   * The SQS and Service Bus property for {@code meta.created_at} in milliseconds; never on Kafka.
   */
  public static final String CREATED_AT = "bq-created-at";

  /** The header for a delayed or retried record's delay in milliseconds (DLY-3, DEL-2). */
  public static final String DELAY = "bq-delay";

  /** The header for the topic to which a record returns from a retry topic (RTY-3). */
  public static final String ORIGINAL_TOPIC = "bq-original-topic";

  /**
   * The header that names the sink connector to which a retry, dead letter or redriven record
   * belongs (RTY-7).
   */
  public static final String SINK = "bq-sink";

  /**
   * The header that a redrive sets to 1 to ask consumers to skip their duplicate check (HDR-10). It
   * has no envelope field.
   */
  public static final String REPLAY_BYPASS = "bq-replay-bypass";

  /** The W3C trace context header, carried unchanged (HDR-8). It has no envelope field. */
  public static final String TRACEPARENT = "traceparent";

  /** The W3C trace state header, carried unchanged (HDR-8). It has no envelope field. */
  public static final String TRACESTATE = "tracestate";

  /** The six names that {@link #project} may emit, in order. */
  public static final List<String> PROJECTED =
      List.of(JOB, TRACE_ID, MESSAGE_ID, SCHEMA_VERSION, SOURCE_LANG, ATTEMPTS);

  /** The prefix of the contract's own headers, and of {@link DeadLetterHeaders}. */
  private static final String PREFIX = "bq-";

  private ContractHeaders() {}

  /**
   * Removes every {@code bq-} header except {@link #SINK}. The removed headers do not apply to a
   * new message, which has no attempts, failure or original topic.
   */
  public static void removeAll(Headers headers) {
    Header owner = headers.lastWithName(SINK);
    removeAll(headers, PREFIX);
    if (owner != null) {
      headers.add(owner);
    }
  }

  public static void removeAll(Headers headers, String prefix) {
    headers.apply(header -> header.key().startsWith(prefix) ? null : header);
  }

  /**
   * Emits each projected header's name and text, in contract order. Fields that the body lacks are
   * omitted, but attempts are always emitted (PRJ-2).
   *
   * @param attempts the count of earlier attempts, which may differ from the envelope's {@code
   *     attempts}
   */
  public static void project(Envelope envelope, int attempts, BiConsumer<String, String> header) {
    emit(header, JOB, envelope.urn());
    emit(header, TRACE_ID, envelope.traceId());
    emit(header, MESSAGE_ID, envelope.id());
    if (envelope.schemaVersion() != 0) {
      header.accept(SCHEMA_VERSION, Integer.toString(envelope.schemaVersion()));
    }
    emit(header, SOURCE_LANG, envelope.lang());
    header.accept(ATTEMPTS, Integer.toString(attempts));
  }

  private static void emit(BiConsumer<String, String> header, String name, @Nullable String value) {
    if (value != null) {
      header.accept(name, value);
    }
  }
}
