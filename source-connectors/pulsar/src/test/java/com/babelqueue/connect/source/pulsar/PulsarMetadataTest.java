package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.pulsar.PulsarBinding;
import com.babelqueue.connect.envelope.AttemptsRule;
import com.babelqueue.connect.receivers.ListedMetadata;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.junit.jupiter.api.Test;

/**
 * The metadata of a message whose every getter has a value. A single cluster cannot deliver such a
 * message, since it replicates nothing.
 */
class PulsarMetadataTest {
  private static final Map<Class<?>, Object> VALUES =
      Map.ofEntries(
          Map.entry(boolean.class, true),
          Map.entry(int.class, 1),
          Map.entry(long.class, 1L),
          Map.entry(String.class, "text"),
          Map.entry(byte[].class, new byte[] {1}),
          Map.entry(Optional.class, Optional.of(1L)));

  @Test
  void metadataHeadersListsWhatTheSourceWrites() {
    Message<?> message =
        (Message<?>)
            Proxy.newProxyInstance(
                Message.class.getClassLoader(),
                new Class<?>[] {Message.class},
                (proxy, getter, arguments) -> VALUES.get(getter.getReturnType()));

    ListedMetadata.assertMatches(
        "pulsar",
        PulsarBinding.metadata(message, MessageId.earliest),
        AttemptsRule.PULSAR.countHeader());
  }
}
