package com.babelqueue.connect.broker.sqs;

import com.babelqueue.connect.broker.BrokerBinding;
import com.babelqueue.connect.broker.message.LabeledValue;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.MetadataHeaders;
import com.babelqueue.connect.broker.message.NativeFields;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.message.NativeText;
import com.babelqueue.connect.broker.message.ReservedHeader;
import com.babelqueue.connect.envelope.AttemptsRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;

/**
 * Maps the BabelQueue envelope contract to SQS: which attributes carry which envelope field (SQS-1
 * to SQS-5). Stateless.
 */
public final class SqsBinding {
  /** The attribute with the envelope's schema version, for the schema version check. */
  public static final String SCHEMA_VERSION = "bq-schema-version";

  /**
   * The header for the system attribute {@code AWSTraceHeader}, by which X-Ray traces a message.
   */
  public static final ReservedHeader TRACE = new ReservedHeader("sqs.trace.header");

  /** SQS's limit of entries per batch call. */
  public static final int MAX_BATCH = 10;

  /**
   * The message properties that SQS has native fields for. A sender can set only the message group;
   * SQS assigns the id.
   */
  public static final NativeFields FIELDS =
      NativeFields.builder()
          .fields(group -> FifoIds.legal(NativeText.of(group)), MessageProperty.GROUP)
          .headers(AttributeValues::holds)
          .substitutes(AttributeValues::asNumber)
          .build();

  /**
   * The mapping for source and sink: six attributes for envelope fields (SQS-1), the attempts rule
   * (SQS-5) and the schema version check.
   */
  public static final BrokerBinding BINDING =
      new BrokerBinding(
          "sqs",
          Set.of(
              "bq-job",
              "bq-trace-id",
              "bq-message-id",
              SCHEMA_VERSION,
              "bq-source-lang",
              "bq-created-at"),
          AttemptsRule.SQS,
          true,
          FIELDS);

  /** The metadata headers for SQS's system attributes, in output order. */
  private static final List<Metadata> METADATA =
      List.of(
          Metadata.number("sqs.sent.timestamp", MessageSystemAttributeName.SENT_TIMESTAMP),
          Metadata.number(
              "sqs.first.receive.timestamp",
              MessageSystemAttributeName.APPROXIMATE_FIRST_RECEIVE_TIMESTAMP),
          Metadata.number(
              AttemptsRule.SQS.countHeader(), MessageSystemAttributeName.APPROXIMATE_RECEIVE_COUNT),
          Metadata.text("sqs.group.id", MessageSystemAttributeName.MESSAGE_GROUP_ID),
          Metadata.text("sqs.sequence.number", MessageSystemAttributeName.SEQUENCE_NUMBER),
          Metadata.text(
              "sqs.deduplication.id", MessageSystemAttributeName.MESSAGE_DEDUPLICATION_ID),
          Metadata.text("sqs.sender.id", MessageSystemAttributeName.SENDER_ID),
          Metadata.text(TRACE.name(), MessageSystemAttributeName.AWS_TRACE_HEADER),
          Metadata.text(
              "sqs.dead.letter.queue.source.arn",
              MessageSystemAttributeName.DEAD_LETTER_QUEUE_SOURCE_ARN));

  private SqsBinding() {}

  /**
   * Returns a message's attributes as headers, including those for envelope fields. They are sorted
   * by name, since SQS keeps no order.
   *
   * <p>String and Number become text, so that a number keeps all its digits and zeros, and Binary
   * becomes bytes. Custom type labels ({@code Number.int}) do not change a value. An attribute
   * without a value becomes null.
   */
  public static List<NativeHeader> headers(Message message) {
    return withoutTypes(typedHeaders(message));
  }

  /**
   * Returns a message's attributes as headers that keep their data types; see {@link
   * AttributeValues}.
   */
  public static List<NativeHeader> typedHeaders(Message message) {
    List<NativeHeader> headers = new ArrayList<>();
    new TreeMap<>(message.messageAttributes())
        .forEach((name, value) -> headers.add(new NativeHeader(name, AttributeValues.read(value))));
    return headers;
  }

  /** Strips the data types from headers, which leaves each value's text or bytes. */
  public static List<NativeHeader> withoutTypes(List<NativeHeader> typed) {
    List<NativeHeader> headers = new ArrayList<>(typed.size());
    for (NativeHeader header : typed) {
      headers.add(
          header.value() instanceof LabeledValue labeled
              ? new NativeHeader(header.name(), labeled.value())
              : header);
    }
    return headers;
  }

  /**
   * Returns SQS's metadata of a message as headers whose names begin with {@code sqs.}. Times (in
   * ms) and the receive count are {@code Long}, and the rest is text. Absent values are omitted.
   */
  public static List<NativeHeader> metadata(Message message) {
    List<NativeHeader> metadata = new ArrayList<>();
    MetadataHeaders.add(metadata, "sqs.message.id", message.messageId());

    for (Metadata entry : METADATA) {
      String value = system(message, entry.attribute());
      if (value != null) {
        metadata.add(new NativeHeader(entry.name(), entry.typed(value)));
      }
    }
    return metadata;
  }

  /**
   * Returns the envelope's schema version as text, or null if the attribute is absent or binary
   * (GATE-2).
   */
  public static @Nullable String versionField(Message message) {
    MessageAttributeValue version = message.messageAttributes().get(SCHEMA_VERSION);
    return version == null ? null : version.stringValue();
  }

  /** The receive count as SQS sent it; null when absent. */
  public static @Nullable String attemptsField(Message message) {
    return system(message, MessageSystemAttributeName.APPROXIMATE_RECEIVE_COUNT);
  }

  /** The message's receive count, including this delivery; 0 if SQS reports none. */
  public static int deliveryCount(Message message) {
    Object count = number(attemptsField(message));
    return count instanceof Long known ? (int) Math.min(Integer.MAX_VALUE, Math.max(0, known)) : 0;
  }

  public static @Nullable String group(Message message) {
    return system(message, MessageSystemAttributeName.MESSAGE_GROUP_ID);
  }

  /** X-Ray's trace header; null when absent. */
  public static @Nullable String trace(Message message) {
    return system(message, MessageSystemAttributeName.AWS_TRACE_HEADER);
  }

  /**
   * Returns one system attribute. {@link Message#attributes} would copy all of them at each call.
   */
  private static @Nullable String system(Message message, MessageSystemAttributeName name) {
    return message.attributesAsStrings().get(name.toString());
  }

  /** Parses text as a {@code Long}, or returns it unchanged if it is not one. */
  private static @Nullable Object number(@Nullable String text) {
    try {
      return text == null ? null : (Object) Long.valueOf(text);
    } catch (NumberFormatException e) {
      return text;
    }
  }

  private record Metadata(String name, MessageSystemAttributeName attribute, boolean numeric) {
    static Metadata text(String name, MessageSystemAttributeName attribute) {
      return new Metadata(name, attribute, false);
    }

    static Metadata number(String name, MessageSystemAttributeName attribute) {
      return new Metadata(name, attribute, true);
    }

    @Nullable Object typed(String value) {
      return numeric ? SqsBinding.number(value) : value;
    }
  }
}
