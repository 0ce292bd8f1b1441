package com.babelqueue.connect.broker.pulsar.internal;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.tls.TlsClient;
import java.util.Map;
import java.util.UUID;
import java.util.WeakHashMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.apache.pulsar.client.api.Authentication;
import org.apache.pulsar.client.api.ClientBuilder;
import org.apache.pulsar.client.impl.auth.AuthenticationDisabled;
import org.apache.pulsar.common.util.DefaultPulsarSslFactory;
import org.apache.pulsar.common.util.PulsarSslConfiguration;
import org.apache.pulsar.shade.io.netty.buffer.ByteBufAllocator;
import org.jspecify.annotations.Nullable;

/**
 * Makes Pulsar's client use the connector's SSL context, for stores that the client cannot read
 * itself. The client creates this class by name and passes it one string. That string is an id,
 * since the client may log it. Thread-safe.
 */
public final class SslEngines extends DefaultPulsarSslFactory {
  /** The id of each connector's TLS settings, for as long as they are in use. Guarded by itself. */
  private static final Map<TlsClient, String> IDS = new WeakHashMap<>();

  /** Set by the client's thread that creates this factory, and read by its I/O threads. */
  private volatile @Nullable String id;

  /** Makes a client use these TLS settings. The caller must keep them while the client is open. */
  public static void install(ClientBuilder builder, TlsClient tls) {
    synchronized (IDS) {
      builder
          .useKeyStoreTls(true)
          .sslFactoryPlugin(SslEngines.class.getName())
          .sslFactoryPluginParams(IDS.computeIfAbsent(tls, absent -> UUID.randomUUID().toString()));
    }
  }

  /**
   * Returns authentication by the connection's client certificate. Pulsar's plugin insists on files
   * of its own, but the broker only needs the method's name.
   */
  public static Authentication authentication() {
    return new AuthenticationDisabled() {
      @Override
      public String getAuthMethodName() {
        return "tls";
      }
    };
  }

  @Override
  public void initialize(PulsarSslConfiguration config) {
    id = config.getTlsCustomParams();
  }

  @Override
  public boolean needsUpdate() {
    return false;
  }

  @Override
  public void createInternalSslContext() {
    // Each connection builds its own context, so that it uses rotated certificates.
  }

  @Override
  public SSLContext getInternalSslContext() {
    try {
      return settings().context();
    } catch (BrokerException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  @Override
  public SSLEngine createClientSslEngine(ByteBufAllocator buffers, String host, int port) {
    SSLEngine engine = getInternalSslContext().createSSLEngine(host, port);
    engine.setUseClientMode(true);
    return engine;
  }

  @Override
  public void close() {
    // The id is removed when its settings are no longer referenced.
  }

  private TlsClient settings() {
    synchronized (IDS) {
      return IDS.entrySet().stream()
          .filter(entry -> entry.getValue().equals(id))
          .map(Map.Entry::getKey)
          .findFirst()
          .orElseThrow();
    }
  }
}
