package com.babelqueue.connect.broker.redis;

import com.babelqueue.connect.broker.BrokerBinding;
import com.babelqueue.connect.broker.message.NativeFields;
import com.babelqueue.connect.envelope.AttemptsRule;
import com.babelqueue.connect.envelope.HeaderText;
import java.util.Set;

/**
 * Maps the BabelQueue envelope contract to Redis. A list element has no native fields, so no
 * envelope field is mirrored, no schema version header is checked, and {@code attempts} comes from
 * the body (RED-1, RED-5).
 */
public final class RedisBinding {
  /** The broker's name in settings and in the origin of a dead letter. */
  public static final String BROKER = "redis";

  /** The native fields of a list element: none, except text headers inside a {@link RedisFrame}. */
  public static final NativeFields LIST_FIELDS = NativeFields.builder().build();

  /** The header types that a stream entry can carry. Bytes that are UTF-8 are read back as text. */
  public static final NativeFields STREAM_FIELDS =
      NativeFields.builder()
          .headers(value -> value instanceof byte[] bytes && HeaderText.of(bytes) == null)
          .build();

  public static final BrokerBinding BINDING =
      new BrokerBinding(BROKER, Set.of(), AttemptsRule.NONE, false, STREAM_FIELDS);

  private RedisBinding() {}
}
