package com.babelqueue.connect.source.sqs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toCollection;

import com.babelqueue.connect.broker.message.ExactText;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.envelope.JsonMembers;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;

/**
 * A message from an SNS subscription without raw delivery, for which SNS wraps body and attributes
 * in a JSON object.
 *
 * @param message the message as it was published, with the receipt and metadata of SQS
 * @param metadata SNS's metadata, under names that begin with {@code sns.}
 * @param extras the members that SNS does not write, such as those that a forwarder added
 */
record SnsNotification(Message message, List<NativeHeader> metadata, List<NativeHeader> extras) {
  /** The only metadata header whose value the publisher chooses. */
  static final String SUBJECT = "sns.subject";

  /** A field name that occurs in every notification, and rarely in other bodies. */
  private static final String TOPIC = "TopicArn";

  private static final Map<String, String> METADATA =
      new TreeMap<>(
          Map.of(
              TOPIC,
              "sns.topic.arn",
              "MessageId",
              "sns.message.id",
              "Subject",
              SUBJECT,
              "Timestamp",
              "sns.timestamp"));

  /**
   * Matches the members that SNS writes. Its events for Lambda spell {@code URL} as {@code Url}.
   */
  private static final Pattern OWN_MEMBERS =
      Pattern.compile(
          "Type|MessageId|SequenceNumber|TopicArn|Subject|Message|MessageAttributes|Timestamp"
              + "|Signature|SignatureVersion|(SigningCert|Unsubscribe)(URL|Url)");

  /** Unwraps a message; empty if it is not a notification. */
  static Optional<SnsNotification> in(Message received) {
    if (received.body().contains(TOPIC)) {
      try {
        JsonMembers notification = JsonMembers.of(received.body().getBytes(UTF_8));
        if (notification != null
            && "Notification".equals(notification.text("Type"))
            && notification.text(TOPIC) != null
            && notification.text("Message") != null) {
          return Optional.of(of(received, notification));
        }
      } catch (IllegalArgumentException e) {
        // Invalid JSON, or an attribute that SNS never writes: the message stays unchanged.
      }
    }
    return Optional.empty();
  }

  private static SnsNotification of(Message received, JsonMembers notification) {
    Map<String, MessageAttributeValue> attributes =
        new LinkedHashMap<>(received.messageAttributes());
    JsonMembers published = notification.object("MessageAttributes");
    if (published != null) {
      for (String name : published.names()) {
        attributes.put(name, attribute(published.object(name)));
      }
    }
    List<NativeHeader> metadata = new ArrayList<>();
    METADATA.forEach((field, name) -> {
      String value = text(notification, field);
      if (value != null) {
        metadata.add(new NativeHeader(name, value));
      }
    });
    return new SnsNotification(
        received.toBuilder()
            .body(text(notification, "Message"))
            .messageAttributes(attributes)
            .build(),
        metadata,
        extras(notification));
  }

  /** Returns strings as their text, and what text cannot hold as its JSON. */
  private static List<NativeHeader> extras(JsonMembers notification) {
    List<NativeHeader> extras = new ArrayList<>();
    for (String name : notification.names()) {
      if (!OWN_MEMBERS.matcher(name).matches()) {
        String text = notification.text(name);
        extras.add(
            new NativeHeader(
                name,
                text != null && ExactText.isWellFormed(text)
                    ? text
                    : new String(Objects.requireNonNull(notification.bytes(name)), UTF_8)));
      }
    }
    return extras;
  }

  /**
   * Returns the message's headers and the {@link #extras}. A member whose name is taken gets the
   * prefix {@code sns.}, so that it hides no attribute.
   */
  List<NativeHeader> withExtras(List<NativeHeader> headers) {
    if (extras.isEmpty()) {
      return headers;
    }
    List<NativeHeader> all = new ArrayList<>(headers);
    Set<String> taken =
        headers.stream().map(NativeHeader::name).collect(toCollection(HashSet::new));
    for (NativeHeader extra : extras) {
      String name = extra.name();
      while (!taken.add(name)) {
        name = "sns." + name;
      }
      all.add(new NativeHeader(name, extra.value()));
    }
    return all;
  }

  private static MessageAttributeValue attribute(@Nullable JsonMembers published) {
    String type = published == null ? null : published.text("Type");
    String value = published == null ? null : text(published, "Value");
    if (type == null || value == null) {
      throw new IllegalArgumentException("an SNS message attribute lacks Type or Value");
    }
    MessageAttributeValue.Builder attribute = MessageAttributeValue.builder().dataType(type);
    return type.startsWith("Binary")
        ? attribute
            .binaryValue(SdkBytes.fromByteArrayUnsafe(Base64.getDecoder().decode(value)))
            .build()
        : attribute.stringValue(value).build();
  }

  /**
   * Returns a member's text. Rejects an unpaired surrogate, which would reach Kafka as a question
   * mark.
   */
  private static @Nullable String text(JsonMembers members, String name) {
    String text = members.text(name);
    if (text != null && !ExactText.isWellFormed(text)) {
      throw new IllegalArgumentException("an SNS field contains an unpaired surrogate");
    }
    return text;
  }
}
