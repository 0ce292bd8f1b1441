package com.babelqueue.connect.broker.redis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.oauth.OAuth2Login;
import com.babelqueue.connect.broker.tls.TlsClient;
import com.babelqueue.connect.config.AsciiText;
import com.babelqueue.connect.logging.EscapingLogger;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.config.AbstractConfig;

/**
 * Supplies the expiring passwords of managed services: from an identity provider, or from a file
 * that another process refreshes. Thread-safe.
 */
final class RedisTokens {
  /** The source of the password. */
  enum Login {
    PASSWORD,
    OAUTH2,
    TOKEN_FILE
  }

  private static final EscapingLogger LOG = EscapingLogger.of(RedisTokens.class);
  private static final Duration REREAD_INTERVAL = Duration.ofSeconds(1);

  /** The most bytes to read from the token file. Entra's tokens, the longest, have about 2 KiB. */
  private static final int MAX_TOKEN_BYTES = 64 * 1024;

  private final RedisSettings.Keys keys;
  private final Login login;
  private final String file;
  private final OAuth2Login oauth2;
  private final LongSupplier ticker;

  /**
   * The latest token, due for refresh at ticker value {@code refreshAt}. Both are guarded by this.
   */
  private String latest = "";

  private long refreshAt;

  RedisTokens(RedisSettings.Keys keys, AbstractConfig config, TlsClient tls, LongSupplier ticker) {
    this.keys = keys;
    this.login = keys.login.of(config);
    this.file = keys.tokenFile.of(config);
    this.oauth2 = new OAuth2Login(keys.oauth2, config, tls, keys.connectTimeout.of(config));
    this.ticker = ticker;
  }

  boolean areInUse() {
    return login != Login.PASSWORD;
  }

  /** The key to blame if a server refuses a token. */
  String key() {
    return login == Login.OAUTH2 ? keys.oauth2.clientId.key() : keys.tokenFile.key();
  }

  /** Reports invalid combinations of settings. */
  void check(BiConsumer<String, String> problems) {
    oauth2.check(login == Login.OAUTH2, problems);
    if (file.isEmpty() == (login == Login.TOKEN_FILE)) {
      problems.accept(
          keys.tokenFile.key(), "must be set together with " + keys.login + "=token-file");
    }
  }

  /**
   * Obtains a token for a new connection.
   *
   * @throws BrokerException for an outage or a refused setting
   */
  synchronized String fresh() throws BrokerException {
    try {
      latest = login == Login.OAUTH2 ? oauth2.token() : read();
      return latest;
    } finally {
      refreshAt =
          ticker.getAsLong() + (login == Login.OAUTH2 ? oauth2.pause() : REREAD_INTERVAL).toNanos();
    }
  }

  /**
   * Returns the token for an open connection, refreshed if due. If the refresh fails, the old token
   * is used for as long as the server allows.
   */
  synchronized String latest() {
    try {
      return ticker.getAsLong() - refreshAt < 0 ? latest : fresh();
    } catch (BrokerException e) {
      LOG.debug("There is no new token, so the old token stays in use: {}", e.getMessage());
      return latest;
    }
  }

  /**
   * Reads the token file. Every failure is an outage, since the file's writer may be late or still
   * writing.
   */
  private String read() throws BrokerException {
    try (InputStream in = new FileInputStream(file)) {
      String token = AsciiText.of(in.readNBytes(MAX_TOKEN_BYTES)).strip();
      if (token.isEmpty()) {
        throw BrokerException.outage("the file in " + keys.tokenFile + " is empty", null);
      }
      return token;
    } catch (IOException e) {
      throw BrokerException.outage("the file in " + keys.tokenFile + " cannot be read", e);
    }
  }
}
