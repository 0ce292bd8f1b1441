package com.babelqueue.connect.broker.model.dialect;

import com.babelqueue.connect.broker.address.WireProtocol;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.broker.message.NativeHeader;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Says what one broker's settings, queue names and metadata mean, so that shared code and the
 * command line work without the broker's plugin. The defaults describe a broker with plain queues.
 * A key or header that the broker lacks is an empty string, which no connector sets.
 *
 * <p>An implementation is a record without components, and is listed in {@link Dialects#ALL}.
 * {@code SettingsReferenceContract} checks that the connectors define its keys, and its constants
 * whose names end in {@code _KEY}. Those that only a sink has begin with {@code SINK_}.
 */
public interface BrokerDialect {
  // The broker and its queues.

  /** Returns the broker's name as its connector classes spell it, such as {@code Sqs}. */
  String name();

  /** Returns the prefix of the broker's keys, without the dot, such as {@code sqs}. */
  default String prefix() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Whether the broker belongs to this project. Of any other, only the usual keys are known. */
  default boolean isListed() {
    return Dialects.ALL.contains(this);
  }

  /** Returns the key that lists a source's queues. */
  default String queuesKey() {
    return prefix() + ".queues";
  }

  /** Returns the key that names a sink's destination. */
  default String destinationKey() {
    return prefix() + ".queue";
  }

  /** Returns the key that names a source's queues, or a sink's destination. */
  default String queueKey(boolean source) {
    return source ? queuesKey() : destinationKey();
  }

  /** Returns the source's key for a regular expression that selects queues. */
  default String patternKey() {
    return "";
  }

  /** Whether a URL, an ARN or a namespace may come before a queue's name. */
  default boolean qualifiesNames() {
    return false;
  }

  /** Returns a name in a {@link QueueAddress} without the part that a wildcard may leave out. */
  default String ownName(String queue) {
    return queue;
  }

  /** Returns a name in a {@link QueueAddress} as the {@code ${queue}} variable spells it. */
  default String shortName(String queue) {
    return ownName(queue);
  }

  /** Returns the topic or address that feeds a subscription; for a plain queue, its own name. */
  default String parentOf(String queue) {
    return queue;
  }

  /** Whether a source's wildcard skips a match because of a name that only this broker reserves. */
  default boolean skipsByName(ConnectorSettings source, QueueAddress wildcard, QueueAddress match) {
    return false;
  }

  // Addresses and credentials.

  /** Returns the keys that can hold the broker's address. The first that is set applies. */
  default List<String> addressKeys() {
    return List.of(prefix() + ".uri");
  }

  /**
   * Returns the key that accepts this form of address, such as a URI or host:port.
   *
   * @param usual the key that the broker's example uses
   */
  default String addressKeyFor(String address, String usual) {
    return usual;
  }

  /** Returns the key of the cloud region, which locates the broker where no address is set. */
  default String regionKey() {
    return "";
  }

  /**
   * Returns the region in a queue's name or an address, if either is the cloud's. The region is an
   * empty string if they do not show it.
   */
  default Optional<String> regionOf(String queue, String address) {
    return Optional.empty();
  }

  /** Returns where a connector's queue is, with one spelling for all of its names. */
  default QueueAddress addressOf(ConnectorSettings settings, String queue) {
    return QueueAddress.at(this, Addresses.configured(this, settings), "", queue);
  }

  /**
   * Returns the virtual host or database; empty if there is none, or a config provider gives it.
   */
  default Optional<String> namespaceOf(ConnectorSettings settings) {
    return Optional.empty();
  }

  /** Returns a made-up address or region that validation accepts, to stand in for a placeholder. */
  default Optional<String> standInAddress() {
    return Optional.empty();
  }

  /**
   * Returns the protocol that only this broker speaks, so that a wrong port's error can name it.
   */
  default Optional<WireProtocol> ownProtocol() {
    return Optional.empty();
  }

  /** Whether an empty value of this key turns something off, and so differs from an unset one. */
  default boolean isOffIfEmpty(String key) {
    return false;
  }

  /** Whether this key is a password that may be empty beside the other settings. */
  default boolean allowsEmptyPassword(String key, Map<String, String> settings) {
    return false;
  }

  // How a source reads.

  /** Returns the source's key that chooses between streams and queues. */
  default String streamKey() {
    return "";
  }

  default boolean readsStreams(ConnectorSettings source) {
    return source.has(streamKey());
  }

  /**
   * Whether the broker gives this source's messages unique ids or numbers, which identify a
   * redelivery.
   */
  default boolean numbersMessages(ConnectorSettings source) {
    return readsStreams(source);
  }

  /** Whether the messages that a source has read are gone for all other consumers. */
  default boolean removesMessages(ConnectorSettings source) {
    return !readsStreams(source) && subscriptionOf(source).isEmpty();
  }

  /** Returns the key that names a source's subscription or consumer group. */
  default String subscriptionKey() {
    return "";
  }

  /** Returns the subscription that all sources share unless they name another. */
  default String defaultSubscription() {
    return "";
  }

  /**
   * Returns a source's subscription or group, or "" for a plain queue. Sources of one queue with
   * different subscriptions each get all messages.
   */
  default String subscriptionOf(ConnectorSettings source) {
    boolean hasStreams = !streamKey().isEmpty();
    if (hasStreams && !readsStreams(source)) {
      return "";
    }
    String fallback = hasStreams ? source.text("name") : defaultSubscription();
    return source.has(subscriptionKey()) ? source.text(subscriptionKey()) : fallback;
  }

  /** Returns the source's key for a filter that the broker applies. */
  default String selectorKey() {
    return "";
  }

  /**
   * Returns the source's key with which a user confirms that the broker keeps rejected messages,
   * where the source may be unable to look that up.
   */
  default String keepsRejectedKey() {
    return "";
  }

  // Message groups.

  /** Returns the key that {@link #readsGroups} depends on. */
  default String readsGroupsKey() {
    return "";
  }

  /** Whether the settings show that a source reads FIFO groups, sessions or keys in their order. */
  default boolean readsGroups(ConnectorSettings source) {
    return false;
  }

  /**
   * Whether groups or keys are optional per message, so the settings do not show whether a queue
   * has grouped messages.
   */
  default boolean hasOptionalGroups() {
    return false;
  }

  /**
   * Whether a queue may require groups although its name does not show it. A source then needs
   * {@link #readsGroupsKey} set to true.
   */
  default boolean hasSessions() {
    return false;
  }

  /** Whether a queue's name marks it as a FIFO queue with message groups. */
  default boolean isFifo(String queue) {
    return false;
  }

  /** Returns the key that gives a sink's messages their group or session. */
  default String groupKey() {
    return fieldKeys().getOrDefault(MessageProperty.GROUP, "");
  }

  // How a sink writes.

  /** Returns the properties that the broker has a field for, apart from the {@link #fieldKeys}. */
  default Set<MessageProperty> fields() {
    return Set.of();
  }

  /** Maps a property to the broker-specific sink setting that overrides its native field. */
  default Map<MessageProperty, String> fieldKeys() {
    return Map.of();
  }

  /**
   * Returns the sink setting that overrides a property's native field: "" if there is no such
   * setting, null if the broker has no such field.
   */
  default @Nullable String fieldKey(MessageProperty property) {
    return fields().contains(property) ? "" : fieldKeys().get(property);
  }

  /** Whether a sink gives each message its record's key without being told to. */
  default boolean sendsKeys() {
    return false;
  }

  /** Returns the {@code delivery.guarantee} with which the sink deduplicates by Kafka offset. */
  default String offsetGuarantee() {
    return "";
  }

  /** Whether the sink skips a record whose offset it has sent before. */
  default boolean skipsByOffset(ConnectorSettings sink) {
    return sink.has(Keys.DELIVERY) && sink.is(Keys.DELIVERY, offsetGuarantee());
  }

  /** Whether the sink's own validation warns of a topic without a subscription. */
  default boolean checksSubscriptions() {
    return false;
  }

  /** Returns the sink's key for an exchange, which routes messages to queues. */
  default String exchangeKey() {
    return "";
  }

  /** Returns the sink's key for the value by which the exchange routes. */
  default String routingKey() {
    return "";
  }

  /** Returns the sink's key that decides about a message that the exchange cannot route. */
  default String unroutableKey() {
    return "";
  }

  /** Describes a connector's routing key and bindings, one phrase for each. */
  default List<String> routes(ConnectorSettings settings) {
    return List.of();
  }

  /** Whether messages reach a queue, as far as the settings show. In ascending order. */
  enum Reach {
    NO,
    MAYBE,
    YES
  }

  /**
   * Whether a connector's bindings give its queues what a sink sends for a topic to its exchange.
   */
  default Reach bindsTo(ConnectorSettings connector, ConnectorSettings sink, String topic) {
    return Reach.NO;
  }

  /** Returns the keys of the credentials that choose the account, where an address names none. */
  default List<String> accountKeys() {
    return List.of();
  }

  // Headers.

  /**
   * Returns the headers that the source adds with {@code headers.metadata}. Unless the broker
   * {@link #numbersMessages numbers its messages}, offsets store a digest of them, so a new one
   * changes a stored format.
   */
  default Set<String> metadataHeaders() {
    return Set.of();
  }

  /** Returns the metadata header with the time at which a message was sent. */
  default String timeHeader() {
    return "";
  }

  /** Returns the metadata header with a broker-assigned id that is not a message property. */
  default String idHeader() {
    return "";
  }

  /** Returns the metadata header that stands in for a message's group. */
  default String groupHeader() {
    return "";
  }

  /** Returns the metadata headers that say by which route a message reached its queue. */
  default Set<String> routeHeaders() {
    return Set.of();
  }

  /** Whether the metadata shows a message that was sent straight to its queue, without a route. */
  default boolean isSentDirectly(List<NativeHeader> metadata) {
    return false;
  }

  /**
   * Returns where a message was sent: a queue, or an exchange and a routing key. Empty if the
   * metadata does not say.
   */
  default List<String> destinationIn(List<NativeHeader> metadata) {
    return List.of();
  }

  /** Returns the other headers that describe one delivery, and would be false on the next. */
  default Set<String> deliveryHeaders() {
    return Set.of();
  }

  /** Returns the headers that stand for a native field which no property can hold. */
  default Set<String> fieldHeaders() {
    return Set.of();
  }

  /** Returns the headers without which a body may be misread. */
  default Set<String> essentialHeaders() {
    return Set.of();
  }

  // Other projects' connectors.

  /** Returns their settings that have an equivalent in ours. */
  default List<ForeignName> foreignNames() {
    return List.of();
  }

  /**
   * Rewrites a key that begins with the name of the broker's vendor to begin with {@link #prefix}.
   */
  default String withoutVendor(String key) {
    return key;
  }
}
