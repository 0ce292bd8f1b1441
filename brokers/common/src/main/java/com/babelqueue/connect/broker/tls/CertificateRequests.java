package com.babelqueue.connect.broker.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * A key manager that reports when a broker requests a client certificate, and supplies the
 * configured one, if any. Thread-safe.
 */
final class CertificateRequests extends X509ExtendedKeyManager {
  private final X509ExtendedKeyManager keys;
  private final Consumer<SSLSession> asked;

  /**
   * Wraps the client's key manager, which may have no keys.
   *
   * @param asked receives the unfinished session of a broker that requests a certificate, on the
   *     handshake's thread
   */
  CertificateRequests(X509ExtendedKeyManager keys, Consumer<SSLSession> asked) {
    this.keys = keys;
    this.asked = asked;
  }

  @Override
  public String chooseClientAlias(String[] keyType, Principal[] issuers, Socket socket) {
    if (socket instanceof SSLSocket tls) {
      asked.accept(tls.getHandshakeSession());
    }
    return keys.chooseClientAlias(keyType, issuers, socket);
  }

  @Override
  public String chooseEngineClientAlias(String[] keyType, Principal[] issuers, SSLEngine engine) {
    asked.accept(engine.getHandshakeSession());
    return keys.chooseEngineClientAlias(keyType, issuers, engine);
  }

  @Override
  public String[] getClientAliases(String keyType, Principal[] issuers) {
    return keys.getClientAliases(keyType, issuers);
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return keys.getCertificateChain(alias);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return keys.getPrivateKey(alias);
  }

  @Override
  public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
    return null;
  }

  @Override
  public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
    return null;
  }
}
