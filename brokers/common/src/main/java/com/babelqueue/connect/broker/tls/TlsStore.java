package com.babelqueue.connect.broker.tls;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.config.Setting;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.UnrecoverableKeyException;
import java.security.spec.InvalidKeySpecException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/**
 * A trust store or key store, given by two settings: a file and its password.
 *
 * <p>An empty value counts as unset, since UI forms send blank fields. Credential rotation may
 * change both values. Thread-safe.
 */
public final class TlsStore {
  private final AbstractConfig config;
  private final Setting<String> file;
  private final Setting<Password> secret;

  TlsStore(AbstractConfig config, Setting<String> file, Setting<Password> secret) {
    this.config = config;
    this.file = file;
    this.secret = secret;
  }

  public String locationKey() {
    return file.key();
  }

  String passwordKey() {
    return secret.key();
  }

  /** The path of the store's file; null if it is not set. */
  public @Nullable String location() {
    String location = file.of(config);
    return location == null || location.isBlank() ? null : location;
  }

  /** The store's password; null if it is not set. */
  public @Nullable String password() {
    Password password = secret.of(config);
    return password == null || password.value().isEmpty() ? null : password.value();
  }

  /** Whether the file is in PEM format; false if there is no file, or it cannot be read. */
  public boolean isPem() {
    try {
      return location() != null && PemFile.is(Files.readAllBytes(Path.of(location())));
    } catch (IOException | InvalidPathException e) {
      return false;
    }
  }

  /** The store type for a file that is not PEM: JKS by its extension, otherwise PKCS12. */
  public String type() {
    String location = location();
    return location != null && location.toLowerCase(Locale.ROOT).endsWith(".jks")
        ? "JKS"
        : "PKCS12";
  }

  /** Returns the location key and the password key, each only if its setting has a value. */
  List<String> given() {
    return Stream.of(
            location() == null ? null : locationKey(), password() == null ? null : passwordKey())
        .filter(key -> key != null)
        .toList();
  }

  /**
   * Loads this store as a trust store; without a file, the JDK's authorities.
   *
   * @throws BrokerException naming the setting at fault
   */
  X509TrustManager trusted() throws GeneralSecurityException, BrokerException {
    KeyStore store = load();
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    X509TrustManager trusted = (X509TrustManager) factory.getTrustManagers()[0];
    if (store != null && trusted.getAcceptedIssuers().length == 0) {
      throw lacks("trusted certificate", null);
    }
    return trusted;
  }

  /**
   * Loads this store as the client's key store, which is empty without a file.
   *
   * @throws BrokerException naming the setting at fault
   */
  X509ExtendedKeyManager keys() throws GeneralSecurityException, BrokerException {
    KeyStore store = load();
    KeyManagerFactory factory =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    try {
      factory.init(store, keyPassword());
    } catch (UnrecoverableKeyException e) {
      throw lacks("decryptable private key", e);
    }
    if (store != null && !holdsKey(store)) {
      throw lacks("private key", null);
    }
    return (X509ExtendedKeyManager) factory.getKeyManagers()[0];
  }

  private static boolean holdsKey(KeyStore store) throws GeneralSecurityException {
    for (String alias : Collections.list(store.aliases())) {
      if (store.isKeyEntry(alias)) {
        return true;
      }
    }
    return false;
  }

  /** Loads the file; null if none is set. */
  private @Nullable KeyStore load() throws BrokerException {
    if (location() == null) {
      return null;
    }
    boolean pem = false;
    try {
      byte[] file = Files.readAllBytes(Path.of(location()));
      pem = PemFile.is(file);
      if (pem) {
        return PemFile.read(file, keyPassword());
      }
      KeyStore store = KeyStore.getInstance(type());
      store.load(new ByteArrayInputStream(file), chars());
      return store;
    } catch (IOException | GeneralSecurityException | InvalidPathException e) {
      // This cause is how the JDK reports a wrong password.
      if (e.getCause() instanceof UnrecoverableKeyException) {
        throw BrokerException.misconfigured(
            passwordKey(), "the password does not open the store", e);
      }
      throw BrokerException.misconfigured(
          locationKey(),
          "the "
              + (pem ? "PEM" : type())
              + " store cannot be read ("
              + e.getClass().getSimpleName()
              + "): "
              + cause(e),
          e);
    }
  }

  /**
   * Describes a load failure. Only {@link PemFile}'s messages are quoted, since others may reveal
   * the file's contents.
   */
  private static String cause(Exception e) {
    if (e instanceof InvalidKeySpecException) {
      return "it has " + e.getMessage();
    }
    return e instanceof FileSystemException || e instanceof InvalidPathException
        ? "check the path and its permissions on every worker"
        : "use a PKCS12, JKS or PEM file; openssl x509 -inform der converts a DER certificate";
  }

  /** Returns the password, or an empty array if none is set, since a PEM key may be unencrypted. */
  private char[] keyPassword() {
    char[] password = chars();
    return password == null ? new char[0] : password;
  }

  private char @Nullable [] chars() {
    return password() == null ? null : password().toCharArray();
  }

  /**
   * Returns the error for a missing key or certificate. If no password is set, the error names the
   * password setting, since a PKCS12 store looks empty without its password.
   */
  private BrokerException lacks(String what, @Nullable Exception cause) {
    return password() == null
        ? BrokerException.misconfigured(
            passwordKey(),
            "found no "
                + what
                + " in "
                + locationKey()
                + "; check that file, or set this password if the file has one",
            cause)
        : BrokerException.misconfigured(
            locationKey(), "the store has no " + what + "; check the file and its password", cause);
  }
}
