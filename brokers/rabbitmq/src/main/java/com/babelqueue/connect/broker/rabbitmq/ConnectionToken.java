package com.babelqueue.connect.broker.rabbitmq;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.client.LogContext;
import com.babelqueue.connect.broker.oauth.OAuth2Login;
import com.babelqueue.connect.logging.EscapingLogger;
import com.rabbitmq.client.impl.CredentialsProvider;
import com.rabbitmq.client.impl.CredentialsRefreshService;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The OAuth 2 token of one connection. While the connection is open, a thread sends the broker each
 * new token before the old one expires.
 *
 * <p>If no new token arrives in time, the broker closes the connection or refuses operations; the
 * caller then reconnects and reports the cause. The client's own refresh service is not used, since
 * it logs every attempt and retries faster the longer it fails.
 */
final class ConnectionToken implements CredentialsProvider, CredentialsRefreshService {
  private static final EscapingLogger LOG = EscapingLogger.of(ConnectionToken.class);

  private final OAuth2Login login;
  private volatile String token;

  /** The renewal thread; null until the connection is open. */
  private volatile @Nullable Thread thread;

  /**
   * @throws BrokerException if no token can be obtained
   */
  ConnectionToken(OAuth2Login login) throws BrokerException {
    this.login = login;
    this.token = login.token();
  }

  /** Returns an empty name, since the token identifies the user. */
  @Override
  public String getUsername() {
    return "";
  }

  @Override
  public String getPassword() {
    return token;
  }

  /** Returns a non-null duration, which makes the client call {@link #register}. */
  @Override
  public Duration getTimeBeforeExpiration() {
    return login.pause();
  }

  @Override
  public boolean isApproachingExpiration(Duration timeBeforeExpiration) {
    return false;
  }

  @Override
  public String register(CredentialsProvider provider, Callable<Boolean> updateSecret) {
    Thread renewal = LogContext.thread(() -> renew(updateSecret), "rabbitmq-token");
    thread = renewal;
    renewal.start();
    return renewal.getName();
  }

  /** Stops the renewal when the connection has ended. */
  @Override
  public void unregister(CredentialsProvider provider, String registration) {
    Thread renewal = thread;
    if (renewal != null) {
      renewal.interrupt();
    }
  }

  private void renew(Callable<Boolean> updateSecret) {
    String given = token;
    boolean open = true;
    while (open) {
      try {
        TimeUnit.NANOSECONDS.sleep(login.pause().toNanos());
        token = login.token();
        open = token.equals(given) || updateSecret.call();
        given = token;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      } catch (Exception e) {
        // The exception's message is omitted because it may contain the token.
        LOG.debug(
            "Token renewal failed; the connection waits for a new token ({})",
            e.getClass().getSimpleName());
      }
    }
  }
}
