package com.babelqueue.connect.sink.artemis;

import com.babelqueue.connect.broker.message.BodyKind;
import com.babelqueue.connect.broker.message.MessageProperties;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.sink.settings.PropertyTemplates;
import java.util.Locale;
import org.apache.kafka.common.config.AbstractConfig;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a record from becoming a JMS ObjectMessage, which consumers deserialize, unless the
 * settings allow it. The content type alone is enough to make one, since the broker goes by it when
 * it converts a message for a Core or OpenWire consumer. Immutable.
 */
final class JavaObjectGuard {
  private static final String KIND = PropertyTemplates.key(MessageProperty.BODY_KIND);
  private static final String SERIALIZED = "application/x-java-serialized-object";

  static final String REFUSAL =
      "the record would become a JMS ObjectMessage, which consumers may deserialize; if you trust the topic's producers, set "
          + KIND
          + "="
          + PropertyTemplates.OWN_KIND
          + ", or "
          + KIND
          + "=object if all records are objects; otherwise set "
          + KIND
          + "=bytes";

  private final boolean allowed;
  private final boolean overridesKind;

  JavaObjectGuard(AbstractConfig config) {
    String kind = config.getString(KIND);
    this.overridesKind = kind != null;
    this.allowed =
        PropertyTemplates.OWN_KIND.equals(kind)
            || (kind != null && MessageProperty.BODY_KIND.parse(kind) == BodyKind.OBJECT)
            || isSerialized(config.getString(PropertyTemplates.key(MessageProperty.CONTENT_TYPE)));
  }

  boolean refuses(MessageProperties properties) {
    return !allowed
        && (properties.bodyKind() == BodyKind.OBJECT
            || (!overridesKind && hasObjectType(properties)));
  }

  /** Replaces an object's content type where the settings ask for another kind of body. */
  MessageProperties withSafeType(MessageProperties properties) {
    return allowed || !hasObjectType(properties)
        ? properties
        : properties.toBuilder()
            .set(MessageProperty.CONTENT_TYPE, "application/octet-stream")
            .build();
  }

  private static boolean hasObjectType(MessageProperties properties) {
    return properties.bodyKind() != BodyKind.NULL
        && isSerialized(properties.text(MessageProperty.CONTENT_TYPE));
  }

  private static boolean isSerialized(@Nullable String contentType) {
    return contentType != null && contentType.toLowerCase(Locale.ROOT).startsWith(SERIALIZED);
  }
}
