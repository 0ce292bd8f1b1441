package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.broker.artemis.internal.MessageSections;
import com.babelqueue.connect.envelope.AttemptsRule;
import com.fasterxml.jackson.databind.JsonNode;
import jakarta.jms.Message;
import java.time.Clock;
import java.util.Date;
import java.util.stream.Stream;

/**
 * The lifetime that an address gives to a message whose producer set none. That expiry belongs to
 * the queue, and must not follow the message to another one.
 *
 * @param millis negative if the address gives none, or if its settings are unknown
 */
record ExpiryDelay(long millis) {
  static final ExpiryDelay NONE = new ExpiryDelay(-1);

  /** How far the clocks of producer, broker and worker may differ. */
  private static final long SKEW_MILLIS = 60_000;

  /** Reads an address's settings, of which Artemis applies the first that is set. */
  static ExpiryDelay of(JsonNode settings) {
    return Stream.of("expiryDelay", "maxExpiryDelay", "minExpiryDelay")
        .map(name -> new ExpiryDelay(settings.path(name).asLong(-1)))
        .filter(delay -> delay.millis >= 0)
        .findFirst()
        .orElse(NONE);
  }

  /**
   * Whether a message's expiry may come from this delay. The broker leaves no mark, so an expiry
   * counts as its own if it lies this delay after some moment between the send and now.
   */
  boolean explains(Message message, Clock clock) {
    if (millis < 0) {
      return false;
    }
    MessageSections sections = MessageSections.of(message);
    Date expires = sections.properties().getAbsoluteExpiryTime();
    Number ttl = sections.header().getTtl();
    // The broker writes a TTL only when it converts a message: the time that is left.
    if (expires == null || (ttl != null && (!isConverted(sections) || ttl.longValue() > millis))) {
      return false;
    }
    long arrival = expires.toInstant().toEpochMilli() - millis;
    long now = clock.millis();
    long sent = sections.timestamp() > now + SKEW_MILLIS ? 0 : sections.timestamp();
    return arrival >= sent - SKEW_MILLIS && arrival <= now + SKEW_MILLIS;
  }

  /** Whether the message came by another protocol than AMQP; the broker then adds a property. */
  private static boolean isConverted(MessageSections sections) {
    return sections.propertyNames().contains(AttemptsRule.ARTEMIS_JMS.countHeader())
        || sections.propertyNames().contains("NATIVE_MESSAGE_ID");
  }
}
