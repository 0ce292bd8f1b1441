package com.babelqueue.connect.broker.kafka;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.jspecify.annotations.Nullable;

/** Starts TLS on a socket as Kafka's clients do with the same settings. Immutable. */
final class KafkaTls {
  /**
   * The documented default of ssl.engine.factory.class. It is loaded by name, since only its
   * interface is public API.
   */
  private static final String FACTORY =
      "org.apache.kafka.common.security.ssl.DefaultSslEngineFactory";

  private final SslEngineFactory factory;
  private final SSLContext context;
  private final String identification;

  /**
   * Loads the key store and the trust store.
   *
   * @param config a client's parsed settings
   * @throws KafkaException when a store cannot be loaded
   */
  KafkaTls(Map<String, Object> config) {
    identification =
        Objects.toString(config.get(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG), "");
    try {
      factory =
          Class.forName(FACTORY).asSubclass(SslEngineFactory.class).getConstructor().newInstance();
      factory.configure(config);
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(
              String.valueOf(config.get(SslConfigs.SSL_TRUSTMANAGER_ALGORITHM_CONFIG)));
      trust.init(factory.truststore());
      String protocol = String.valueOf(config.get(SslConfigs.SSL_PROTOCOL_CONFIG));
      context =
          config.get(SslConfigs.SSL_PROVIDER_CONFIG) instanceof String provider
              ? SSLContext.getInstance(protocol, provider)
              : SSLContext.getInstance(protocol);
      context.init(keys(factory, config), trust.getTrustManagers(), null);
    } catch (ReflectiveOperationException | GeneralSecurityException e) {
      throw new KafkaException(e);
    }
  }

  private static KeyManager @Nullable [] keys(SslEngineFactory factory, Map<String, Object> config)
      throws GeneralSecurityException {
    if (factory.keystore() == null) {
      return null;
    }
    Object password = config.get(SslConfigs.SSL_KEY_PASSWORD_CONFIG);
    if (password == null) {
      password = config.get(SslConfigs.SSL_KEYSTORE_PASSWORD_CONFIG);
    }
    KeyManagerFactory keys =
        KeyManagerFactory.getInstance(
            String.valueOf(config.get(SslConfigs.SSL_KEYMANAGER_ALGORITHM_CONFIG)));
    keys.init(
        factory.keystore(),
        password instanceof Password given ? given.value().toCharArray() : null);
    return keys.getKeyManagers();
  }

  /** Performs the TLS handshake. Closing the plain socket closes the returned one too. */
  Socket secure(Socket plain, String host) throws IOException {
    int port = plain.getPort();
    SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(plain, host, port, true);
    socket.setSSLParameters(
        factory.createClientSslEngine(host, port, identification).getSSLParameters());
    socket.startHandshake();
    return socket;
  }
}
