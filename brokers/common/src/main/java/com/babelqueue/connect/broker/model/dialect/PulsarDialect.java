package com.babelqueue.connect.broker.model.dialect;

import com.babelqueue.connect.broker.address.WireProtocol;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.ParkedQueues;
import com.babelqueue.connect.envelope.AttemptsRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Apache Pulsar's topics and subscriptions. */
public record PulsarDialect() implements BrokerDialect {
  public static final String SINK_BATCHING_KEY = "pulsar.batching";
  public static final String SINK_SCHEMA_VALIDATION_KEY = "pulsar.schema.validation";
  private static final String DEAD_LETTER_TOPIC_KEY = "pulsar.dead.letter.topic";

  /** The header that describes a body's schema. */
  public static final String SCHEMA_HEADER = "pulsar.schema";

  /** The ending of retry topics. */
  public static final String RETRY_SUFFIX = "-RETRY";

  /** Sends PING. A frame begins with the frame's size and the command's size. */
  public static final WireProtocol PROTOCOL =
      new WireProtocol(
          "Pulsar", "\0\0\0\11\0\0\0\5\10\22\222\1\0", "\\x00\\x00\\x00.\\x00\\x00\\x00");

  @Override
  public String name() {
    return "Pulsar";
  }

  @Override
  public String queuesKey() {
    return "pulsar.topics";
  }

  @Override
  public String destinationKey() {
    return "pulsar.topic";
  }

  @Override
  public String patternKey() {
    return "pulsar.topics.pattern";
  }

  @Override
  public boolean qualifiesNames() {
    return true;
  }

  @Override
  public String shortName(String queue) {
    return queue.replaceFirst(".*/", "");
  }

  @Override
  public boolean skipsByName(ConnectorSettings source, QueueAddress wildcard, QueueAddress match) {
    return (source.rejects() && match.isDeadLetterQueueOf(source, DEAD_LETTER_TOPIC_KEY))
        || skippedEndings(wildcard.shortName(), source.includesDeadLetterQueues()).stream()
            .anyMatch(ending -> match.shortName().matches(".+" + ending));
  }

  /**
   * Returns regexes for the endings of the topics that a pattern skips. A pattern that spells such
   * an ending asks for those topics.
   *
   * @param pattern the pattern without its tenant and namespace
   */
  public static List<String> skippedEndings(String pattern, boolean includesDeadLetters) {
    List<String> endings = new ArrayList<>();
    if (!includesDeadLetters && !ParkedQueues.areWantedBy(pattern)) {
      endings.add(ParkedQueues.DEAD_LETTER_SUFFIX);
    }
    if (!pattern.contains("RETRY")) {
      endings.add(RETRY_SUFFIX);
    }
    return endings;
  }

  @Override
  public List<String> addressKeys() {
    return List.of("pulsar.service.url");
  }

  @Override
  public QueueAddress addressOf(ConnectorSettings settings, String queue) {
    return QueueAddress.at(
        this,
        Addresses.configured(this, settings),
        "",
        queue.replaceFirst("^(persistent://)?(public/default/)?", ""));
  }

  @Override
  public Optional<String> standInAddress() {
    return Optional.of("pulsar+ssl://placeholder.invalid:1");
  }

  @Override
  public Optional<WireProtocol> ownProtocol() {
    return Optional.of(PROTOCOL);
  }

  @Override
  public boolean numbersMessages(ConnectorSettings source) {
    return true;
  }

  @Override
  public String subscriptionKey() {
    return "pulsar.subscription.name";
  }

  @Override
  public String defaultSubscription() {
    return "babelqueue";
  }

  @Override
  public String readsGroupsKey() {
    return "pulsar.subscription.type";
  }

  @Override
  public boolean readsGroups(ConnectorSettings source) {
    return source.list(readsGroupsKey()).stream().anyMatch("Key_Shared"::equalsIgnoreCase);
  }

  @Override
  public boolean hasOptionalGroups() {
    return true;
  }

  @Override
  public Set<MessageProperty> fields() {
    return Set.of(MessageProperty.TIMESTAMP, MessageProperty.GROUP, MessageProperty.PARTITION_KEY);
  }

  @Override
  public boolean sendsKeys() {
    return true;
  }

  @Override
  public String offsetGuarantee() {
    return "exactly-once";
  }

  @Override
  public Set<String> metadataHeaders() {
    // pulsar.content.encoding is not listed, so sinks keep it: the body cannot be decrypted without
    // it.
    return HeaderNames.of(
        "pulsar.",
        "event.time key message.id ordering.key producer.name publish.time replicated.from"
            + " schema.version sequence.id topic");
  }

  @Override
  public String timeHeader() {
    return "pulsar.publish.time";
  }

  @Override
  public String idHeader() {
    return "pulsar.message.id";
  }

  @Override
  public Set<String> deliveryHeaders() {
    return Set.of(AttemptsRule.PULSAR.countHeader());
  }

  @Override
  public Set<String> essentialHeaders() {
    return Set.of(SCHEMA_HEADER);
  }
}
