package com.babelqueue.connect.broker.pulsar.internal;

import java.security.Provider;
import java.security.Security;
import org.apache.pulsar.common.util.tls.JcaProviders;

/**
 * Keeps each plugin's Bouncy Castle to itself. Pulsar's client registers that provider for the
 * whole JVM, or takes the one that is registered. Another plugin's provider cannot use EC keys,
 * since it does not recognize this plugin's classes. Thread-safe.
 */
public final class CryptoProvider {
  private CryptoProvider() {}

  /** Lets the client choose its provider, which it keeps, and takes back the registration. */
  // Providers are maps, and equal if their entries are.
  @SuppressWarnings({"ReferenceEquality", "LockOnNonEnclosingClassLiteral"})
  public static void load() {
    // The lock must be an object that all plugins share.
    synchronized (Security.class) {
      Provider provider = JcaProviders.requireBouncyCastleProvider().provider();
      if (provider.getClass().getClassLoader() == CryptoProvider.class.getClassLoader()
          && provider == Security.getProvider(provider.getName())) {
        Security.removeProvider(provider.getName());
      }
    }
  }
}
