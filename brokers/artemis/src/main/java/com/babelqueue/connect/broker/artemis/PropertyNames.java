package com.babelqueue.connect.broker.artemis;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Maps header names to JMS property names (HDR-11). Hyphens become underscores. A name has no
 * mapping if the result is not an identifier, or has a special meaning to the client or broker.
 * Stateless; for any thread.
 */
final class PropertyNames {
  /** The keywords of JMS selectors, which are case-insensitive. */
  private static final Set<String> RESERVED =
      Set.of("null", "true", "false", "not", "and", "or", "between", "like", "in", "is", "escape");

  /**
   * The name prefixes that JMS, the client or Artemis act on. A copied duplicate-detection id, for
   * example, would make Artemis confirm and drop the message. Other vendors' properties, such as
   * {@code JMS_IBM_Format}, have no effect.
   */
  private static final Pattern ACTED_ON =
      Pattern.compile("JMS(?!_)|JMS_AMQ|JMS_ACTIVEMQ|_AMQ|AMQ_SCHEDULE|__AMQ|__HDR_");

  /** The property in which the broker keeps STOMP's {@code content-type}. */
  static final String STOMP_CONTENT_TYPE = "_AMQ_CONTENT_TYPE";

  /** Properties that look like broker-internal ones, but that only producers set. */
  private static final Set<String> SET_BY_PRODUCER =
      Set.of("JMSXAppID", "_AMQ_LVQ_NAME", STOMP_CONTENT_TYPE);

  /**
   * Properties that an earlier broker added, which must not be forwarded. For example, ActiveMQ
   * Classic does not delay a message that has a {@code scheduledJobId}, and Artemis gives a STOMP
   * consumer the internal encoding of a text that has a {@code content-length}.
   */
  private static final Set<String> BOOKKEEPING =
      Set.of(
          "scheduledJobId",
          "originalExpiration",
          "dlqDeliveryFailureCause",
          "NATIVE_MESSAGE_ID",
          "content-length");

  private PropertyNames() {}

  /** Returns the property name for a header; null if it cannot be mapped. */
  static @Nullable String of(String header) {
    String name = header.replace('-', '_');
    return isIdentifier(name)
            && !RESERVED.contains(name.toLowerCase(Locale.ROOT))
            && !isOfBroker(name)
        ? name
        : null;
  }

  /** Whether the client or a broker would act on a property of this name. */
  static boolean isOfBroker(String name) {
    return BOOKKEEPING.contains(name)
        || (ACTED_ON.matcher(name).lookingAt() && !SET_BY_PRODUCER.contains(name));
  }

  private static boolean isIdentifier(String name) {
    return !name.isEmpty()
        && Character.isJavaIdentifierStart(name.codePointAt(0))
        && name.codePoints().allMatch(Character::isJavaIdentifierPart);
  }
}
