package com.babelqueue.connect.broker.pulsar.internal;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.tls.TlsClient;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.apache.pulsar.client.api.Authentication;
import org.apache.pulsar.client.api.ClientBuilder;
import org.apache.pulsar.client.impl.ClientBuilderImpl;
import org.apache.pulsar.client.impl.auth.AuthenticationDisabled;
import org.apache.pulsar.client.impl.auth.oauth2.AuthenticationOAuth2;
import org.apache.pulsar.client.impl.conf.ClientConfigurationData;
import org.apache.pulsar.common.tls.impl.FileBasedTlsFactory;
import org.apache.pulsar.common.tls.impl.FileBasedTlsFactorySettings;
import org.apache.pulsar.tls.PulsarTlsFactory;
import org.apache.pulsar.tls.TlsFactoryInitContext;
import org.apache.pulsar.tls.TlsHandle;
import org.apache.pulsar.tls.TlsPolicy;
import org.apache.pulsar.tls.TlsPurpose;
import org.jspecify.annotations.Nullable;

/**
 * Makes Pulsar's client use the connector's SSL context for the cluster, for stores that the client
 * cannot read itself. An OAuth 2 identity provider keeps the certificates that the plugin's
 * parameters name. Thread-safe.
 */
public final class ConnectorTlsFactory implements PulsarTlsFactory {
  private static final EscapingLogger LOG = EscapingLogger.of(ConnectorTlsFactory.class);

  private final TlsClient tls;
  private final PulsarTlsFactory identityProvider;
  private final int refreshSeconds;

  /** Set by the thread that creates the client, before the client asks for a context. */
  private volatile @Nullable ScheduledExecutorService scheduler;

  private ConnectorTlsFactory(TlsClient tls, ClientConfigurationData settings) {
    this.tls = tls;
    this.refreshSeconds = settings.getAutoCertRefreshSeconds();
    Optional<TlsPolicy> policy =
        settings.getAuthentication() instanceof AuthenticationOAuth2 oauth2
            ? oauth2.idpTlsPolicy()
            : Optional.empty();
    this.identityProvider =
        new FileBasedTlsFactory(
            policy.map(given -> Map.of(TlsPurpose.CLIENT_OAUTH2, given)).orElse(Map.of()),
            FileBasedTlsFactorySettings.builder().refreshIntervalSeconds(refreshSeconds).build());
  }

  /** Makes a client use these TLS settings. The builder must have all its other settings. */
  public static void install(ClientBuilder builder, TlsClient tls) {
    ClientConfigurationData settings = ((ClientBuilderImpl) builder).getClientConfigurationData();
    settings.setTlsFactory(new ConnectorTlsFactory(tls, settings));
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
  public CompletableFuture<Void> initialize(TlsFactoryInitContext context) {
    scheduler = context.scheduler();
    return identityProvider.initialize(context);
  }

  /** Builds the context of one connection, which therefore uses rotated certificates. */
  @Override
  public <T> CompletableFuture<Optional<TlsHandle<T>>> createInstance(
      TlsPurpose purpose, Class<T> type) {
    if (!purpose.equals(TlsPurpose.CLIENT_DEFAULT)) {
      return identityProvider.createInstance(purpose, type);
    }
    if (type != SSLContext.class) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    try {
      return CompletableFuture.completedFuture(
          Optional.of(new Handle<>(type.cast(tls.context()), null)));
    } catch (BrokerException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Builds the context that all HTTPS lookups share, and rebuilds it periodically. */
  @Override
  public <T> CompletableFuture<Optional<TlsHandle<T>>> createInstance(
      TlsPurpose purpose, Class<T> type, Consumer<T> onLoad) {
    if (!purpose.equals(TlsPurpose.CLIENT_DEFAULT)) {
      return identityProvider.createInstance(purpose, type, onLoad);
    }
    return createInstance(purpose, type)
        .thenApply(created ->
            created.map(first -> {
              onLoad.accept(first.get());
              return new Handle<>(first.get(), scheduleReloads(type, onLoad));
            }));
  }

  private <T> @Nullable Future<?> scheduleReloads(Class<T> type, Consumer<T> onLoad) {
    if (refreshSeconds <= 0) {
      return null;
    }
    return Objects.requireNonNull(scheduler)
        .scheduleWithFixedDelay(
            () -> reload(type, onLoad), refreshSeconds, refreshSeconds, TimeUnit.SECONDS);
  }

  private <T> void reload(Class<T> type, Consumer<T> onLoad) {
    try {
      onLoad.accept(type.cast(tls.context()));
    } catch (BrokerException e) {
      LOG.warn("HTTPS lookups keep their previous certificates: {}", e.getMessage());
    }
  }

  @Override
  public void close() {
    identityProvider.close();
  }

  private record Handle<T>(T context, @Nullable Future<?> reloads) implements TlsHandle<T> {
    @Override
    public T get() {
      return context;
    }

    @Override
    public void dispose() {
      if (reloads != null) {
        reloads.cancel(false);
      }
    }
  }
}
