package com.babelqueue.connect.source.pulsar;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.pulsar.PulsarClients;
import com.babelqueue.connect.broker.pulsar.SchemaHeader;
import com.babelqueue.connect.broker.pulsar.internal.SchemaRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.jspecify.annotations.Nullable;

/**
 * Looks up and caches the schemas that messages were written with. Guarded by the receiver's lock.
 */
final class WriterSchemas {
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(8);

  /** The cache's size in characters, beyond which it is cleared. */
  private static final int CAPACITY = 4 * 1024 * 1024;

  /** The size counted for a cache entry in addition to its text. */
  private static final int ENTRY_OVERHEAD = 256;

  /** The errors that mean one schema is unreadable, rather than an outage. */
  private static final Set<Class<?>> UNREADABLE =
      Set.of(
          PulsarClientException.class,
          PulsarClientException.BrokerPersistenceException.class,
          PulsarClientException.IncompatibleSchemaException.class);

  private final PulsarClients clients;
  private final PulsarClient client;
  private final Map<Version, Optional<String>> known = new HashMap<>();
  private int size;

  /** The first lookup failure that ends the session; null until then. */
  private @Nullable BrokerException failure;

  WriterSchemas(PulsarClients clients, PulsarClient client) {
    this.clients = clients;
    this.client = client;
  }

  /**
   * Rethrows an earlier lookup failure. The affected message is redelivered only in a new session,
   * and no later message may overtake it.
   */
  void check() throws BrokerException {
    if (failure != null) {
      throw failure;
    }
  }

  /**
   * Returns a message together with its schema. The first message of each schema version waits for
   * a lookup.
   *
   * @param source see {@link AckHandle#source}
   */
  Taken attach(String source, Message<byte[]> message) throws BrokerException {
    byte[] number = message.getSchemaVersion();
    if (number == null || number.length == 0) {
      return new Taken(source, message, null, false);
    }
    try {
      return new Taken(source, message, header(message, number).orElse(null), false);
    } catch (BrokerException e) {
      if (e.getCause() != null && UNREADABLE.contains(e.getCause().getClass())) {
        return new Taken(source, message, null, true);
      }
      failure = e;
      throw e;
    }
  }

  private Optional<String> header(Message<byte[]> message, byte[] number) throws BrokerException {
    String topic = message.getTopicName();
    long ledger = ((MessageIdAdv) message.getMessageId()).getLedgerId();
    Version version = new Version(topic, ledger, HexFormat.of().formatHex(number));
    Optional<String> header = known.get(version);
    if (header == null) {
      header =
          clients
              .await(
                  SchemaRegistry.get(client, topic, number),
                  LOOKUP_TIMEOUT,
                  "looking up a schema of " + topic)
              .map(schema -> Optional.ofNullable(SchemaHeader.write(schema)))
              .orElse(Optional.of(SchemaHeader.DELETED));
      if (size > CAPACITY) {
        known.clear();
        size = 0;
      }
      known.put(version, header);
      size += ENTRY_OVERHEAD + header.orElse("").length();
    }
    return header;
  }

  /**
   * The cache key of a schema.
   *
   * @param ledger distinguishes a topic from a deleted topic that had the same name and schema
   *     versions
   */
  private record Version(String topic, long ledger, String number) {}
}
