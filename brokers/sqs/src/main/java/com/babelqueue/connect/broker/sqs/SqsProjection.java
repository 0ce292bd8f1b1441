package com.babelqueue.connect.broker.sqs;

import com.babelqueue.connect.broker.message.CarrierHeaders;
import com.babelqueue.connect.broker.message.LabeledValue;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.envelope.Envelope;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;

/**
 * The attributes of an outgoing message: envelope fields, then headers, up to SQS's limit of ten
 * (SQS-1, SQS-2). If there are more headers, {@link AttributeRank} and then the name decide. Not
 * modified once built.
 *
 * @param attributes by name, as {@link AttributeValues} writes them
 * @param dropped the headers that are not sent, which never include envelope fields
 * @param packed the names of the headers in the {@link PackedAttribute}
 * @param illegal the name of an envelope attribute with a character that SQS refuses; null for none
 */
public record SqsProjection(
    Map<String, MessageAttributeValue> attributes,
    List<Dropped> dropped,
    List<String> packed,
    @Nullable String illegal) {
  /** SQS's limit on the attributes of a message. */
  private static final int MAX_ATTRIBUTES = 10;

  private static final Set<String> NUMBERS =
      Set.of(ContractHeaders.SCHEMA_VERSION, ContractHeaders.CREATED_AT);

  /**
   * Builds a message's attributes.
   *
   * @param envelope null if the body is not an envelope (PRJ-3)
   * @param headers the headers to send, sorted by name
   */
  public static SqsProjection of(@Nullable Envelope envelope, List<NativeHeader> headers) {
    return of(envelope, headers, SqsProjection::isReserved, MAX_ATTRIBUTES);
  }

  /**
   * Builds a message's attributes, and puts what SQS cannot carry into the {@link PackedAttribute}.
   *
   * @param encoded the original body if it is sent through {@link PackedAttribute#encode},
   *     otherwise null
   */
  public static SqsProjection packed(
      @Nullable Envelope envelope, List<NativeHeader> headers, byte @Nullable [] encoded) {
    SqsProjection all = of(envelope, headers);
    // Packing hides a header from other consumers. A reserved name, which is never packed, does not
    // justify that. Nor does a property beside an envelope, since clients set properties unasked.
    Predicate<String> dispensable =
        name -> isReserved(name) || (envelope != null && CarrierHeaders.isCarrier(name));
    return encoded == null && all.dropped().stream().map(Dropped::name).allMatch(dispensable)
        ? all
        : of(envelope, headers, SqsProjection::isReserved, MAX_ATTRIBUTES - 1)
            .packing(
                headers.stream().filter(header -> !isReserved(header.name())).toList(), encoded);
  }

  /** Builds a raw-format message's attributes. */
  public static SqsProjection ofRaw(List<NativeHeader> headers) {
    return ofRaw(headers, MAX_ATTRIBUTES);
  }

  /**
   * Builds a raw-format message's attributes, and packs what SQS cannot carry, as {@link #packed}
   * does.
   */
  public static SqsProjection packedRaw(List<NativeHeader> headers, byte @Nullable [] encoded) {
    SqsProjection all = ofRaw(headers);
    return encoded == null && all.dropped().isEmpty()
        ? all
        : ofRaw(headers, MAX_ATTRIBUTES - 1).packing(headers, encoded);
  }

  /**
   * Whether the message's own headers fill all ten attributes, and only the message id is dropped.
   */
  public boolean dropsOnlyTheId() {
    return dropped.size() == 1
        && dropped.get(0).name().equals(MessageProperty.ID.header())
        && attributes.size() == MAX_ATTRIBUTES
        && attributes.keySet().stream().noneMatch(CarrierHeaders::isCarrier);
  }

  /**
   * Returns this projection without the attribute that carries the message's id, to save its bytes.
   */
  public SqsProjection withoutId() {
    Map<String, MessageAttributeValue> rest = new LinkedHashMap<>(attributes);
    if (rest.remove(MessageProperty.ID.header()) == null) {
      return this;
    }
    List<Dropped> more = new ArrayList<>(dropped);
    more.add(new Dropped(MessageProperty.ID.header(), "would make the message too large"));
    return new SqsProjection(rest, more, packed, illegal);
  }

  private static SqsProjection ofRaw(List<NativeHeader> headers, int capacity) {
    return of(null, headers, PackedAttribute.NAME::equals, capacity);
  }

  private SqsProjection packing(List<NativeHeader> headers, byte @Nullable [] encoded) {
    List<NativeHeader> rest =
        headers.stream().filter(header -> !attributes.containsKey(header.name())).toList();
    Map<String, MessageAttributeValue> all = new LinkedHashMap<>(attributes);
    all.put(PackedAttribute.NAME, PackedAttribute.of(rest, encoded));
    return new SqsProjection(
        all, List.of(), rest.stream().map(NativeHeader::name).toList(), illegal);
  }

  private static SqsProjection of(
      @Nullable Envelope envelope,
      List<NativeHeader> headers,
      Predicate<String> reserved,
      int capacity) {
    Builder builder = new Builder(reserved, capacity);
    if (envelope != null) {
      builder.contract(envelope);
    }
    if (builder.attributes.size() + headers.size() <= capacity) {
      headers.forEach(builder::carry);
    } else {
      Map<AttributeRank, List<NativeHeader>> ranked = new EnumMap<>(AttributeRank.class);
      for (NativeHeader header : headers) {
        ranked
            .computeIfAbsent(AttributeRank.of(header.name()), rank -> new ArrayList<>())
            .add(header);
      }
      ranked.values().forEach(rank -> rank.forEach(builder::carry));
    }
    return new SqsProjection(builder.attributes, builder.dropped, List.of(), builder.illegal);
  }

  /** Whether a name is reserved for an envelope field or the packed attribute. */
  private static boolean isReserved(String header) {
    return SqsBinding.BINDING.contractNames().contains(header)
        || header.equals(PackedAttribute.NAME);
  }

  /**
   * Returns the bytes of the attributes' names, types and values, which count against SQS's size
   * limits.
   */
  public int size() {
    int size = 0;
    for (Map.Entry<String, MessageAttributeValue> attribute : attributes.entrySet()) {
      MessageAttributeValue value = attribute.getValue();
      size +=
          SqsText.size(attribute.getKey())
              + SqsText.size(value.dataType())
              + (value.stringValue() == null
                  ? value.binaryValue().asByteArrayUnsafe().length
                  : SqsText.size(value.stringValue()));
    }
    return size;
  }

  /**
   * A header that is not sent.
   *
   * @param name the header's name
   * @param reason a phrase that follows the header's name in a log or error message
   */
  public record Dropped(String name, String reason) {}

  /** Collects the attributes of one message. Not thread-safe. */
  private static final class Builder {
    private final Map<String, MessageAttributeValue> attributes = new LinkedHashMap<>();
    private final List<Dropped> dropped = new ArrayList<>();
    private final Predicate<String> reserved;
    private final int capacity;
    private @Nullable String illegal;

    Builder(Predicate<String> reserved, int capacity) {
      this.reserved = reserved;
      this.capacity = capacity;
    }

    void contract(Envelope envelope) {
      ContractHeaders.project(
          envelope,
          envelope.attempts(),
          (name, text) -> {
            if (SqsBinding.BINDING.contractNames().contains(name)) {
              contract(name, text);
            }
          });
      if (envelope.createdAt() > 0) {
        contract(ContractHeaders.CREATED_AT, Long.toString(envelope.createdAt()));
      }
    }

    private void contract(String name, String text) {
      if (!SqsText.isLegal(text)) {
        illegal = name;
      }
      attributes.put(
          name,
          AttributeValues.write(
              NUMBERS.contains(name) ? new LabeledValue(AttributeValues.NUMBER, text) : text));
    }

    void carry(NativeHeader header) {
      String refusal = refusal(header);
      if (refusal != null) {
        dropped.add(new Dropped(header.name(), refusal));
        return;
      }
      attributes.put(header.name(), AttributeValues.write(Objects.requireNonNull(header.value())));
    }

    /** Returns why a header cannot be sent, or null if it can. */
    private @Nullable String refusal(NativeHeader header) {
      if (reserved.test(header.name()) || attributes.containsKey(header.name())) {
        return "has a reserved name or is given twice";
      }
      if (!AttributeName.isLegal(header.name())) {
        return "has a name that SQS refuses";
      }
      Object value = AttributeValues.plain(Objects.requireNonNull(header.value()));
      if (value instanceof byte[] bytes ? bytes.length == 0 : "".equals(value)) {
        return "is empty, which SQS refuses";
      }
      if (value instanceof String text && !SqsText.isLegal(text)) {
        return "holds a character that SQS refuses";
      }
      return attributes.size() < capacity
          ? null
          : "is beyond the ten attributes that SQS allows per message";
    }
  }
}
