package com.babelqueue.connect.broker.tls;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.config.Setting;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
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
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/**
 * A trust store or key store, given either as a file or as PEM text, with a password.
 *
 * <p>An empty value counts as unset, since UI forms send blank fields. Credential rotation may
 * change the values. Thread-safe.
 */
public final class TlsStore {
  private final AbstractConfig config;
  private final Setting<String> file;
  private final Setting<Password> secret;
  private final List<Setting<Password>> texts;
  private final Setting<Password> textSecret;

  /**
   * @param texts the settings that together replace the file: the key, if any, then the
   *     certificates
   * @param textSecret the password of the text; {@code secret} applies if only that is set
   */
  TlsStore(
      AbstractConfig config,
      Setting<String> file,
      Setting<Password> secret,
      List<Setting<Password>> texts,
      Setting<Password> textSecret) {
    this.config = config;
    this.file = file;
    this.secret = secret;
    this.texts = texts;
    this.textSecret = textSecret;
  }

  /**
   * The key to blame for the store's certificates: that of the text if it is in use, else the
   * file's.
   */
  public String key() {
    return isText() ? texts.get(texts.size() - 1).key() : file.key();
  }

  /** Whether the store is given as PEM text. */
  public boolean isText() {
    return texts.stream().anyMatch(text -> value(text) != null);
  }

  public boolean isSet() {
    return isText() || location() != null;
  }

  /** The path of the store's file; null if it is not set. */
  public @Nullable String location() {
    String location = file.of(config);
    return location == null || location.isBlank() ? null : location;
  }

  /** The store's password; null if it is not set. */
  public @Nullable String password() {
    return value(secretInUse());
  }

  private Setting<Password> secretInUse() {
    return isText() && (value(textSecret) != null || value(secret) == null) ? textSecret : secret;
  }

  private @Nullable String value(Setting<Password> setting) {
    Password value = setting.of(config);
    return value == null || value.value().isEmpty() ? null : value.value();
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

  /** Returns the keys of the store's settings that have a value. */
  List<String> given() {
    return Stream.concat(
            Stream.ofNullable(location()).map(path -> file.key()),
            Stream.concat(texts.stream(), Stream.of(secret, textSecret))
                .filter(setting -> value(setting) != null)
                .map(Setting::key))
        .distinct()
        .toList();
  }

  /** Reports a password that has nothing to open. */
  void check(BiConsumer<String, String> problems) {
    if (!isSet() && value(secret) != null) {
      problems.accept(file.key(), secret + " has no effect without " + file);
    } else if (!isText() && !textSecret.equals(secret) && value(textSecret) != null) {
      problems.accept(
          textSecret.key(),
          "has no effect without " + texts.get(0) + "; the password of a file is " + secret);
    }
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

  /** Loads the text or the file; null if neither is set. */
  private @Nullable KeyStore load() throws BrokerException {
    String location = location();
    if (isText()) {
      if (location != null) {
        throw BrokerException.misconfigured(
            file.key(),
            "a store is either a file or PEM text; remove this setting, or " + key(),
            null);
      }
      return loadText();
    }
    if (location == null) {
      return null;
    }
    if (PemText.hasCertificate(location)) {
      throw BrokerException.misconfigured(
          file.key(),
          "must be a file's path; put PEM text into " + texts.get(texts.size() - 1),
          null);
    }
    boolean pem = false;
    try {
      byte[] content = Files.readAllBytes(Path.of(location));
      pem = PemFile.is(content);
      if (pem) {
        return PemFile.read(content, keyPassword());
      }
      KeyStore store = KeyStore.getInstance(type());
      store.load(new ByteArrayInputStream(content), chars());
      return store;
    } catch (IOException | GeneralSecurityException | InvalidPathException e) {
      throw unreadable(
          file.key(),
          pem ? "PEM store" : type() + " store",
          e instanceof FileSystemException || e instanceof InvalidPathException
              ? "check the path and its permissions on every worker"
              : "use a PKCS12, JKS or PEM file; openssl x509 -inform der converts a DER certificate",
          e);
    }
  }

  private KeyStore loadText() throws BrokerException {
    String pem =
        PemText.blocks(
            texts.stream()
                .map(this::value)
                .filter(Objects::nonNull)
                .map(PemText::blocks)
                .collect(Collectors.joining()));
    boolean lacksKey = texts.size() > 1 && !PemText.hasKey(pem);
    if (lacksKey || !PemText.hasCertificate(pem)) {
      throw BrokerException.misconfigured(
          lacksKey ? texts.get(0).key() : key(),
          "must be a PEM "
              + (lacksKey ? "private key" : "certificate")
              + ", from its BEGIN line to its END line. In a .properties file, write it on one line",
          null);
    }
    try {
      return PemFile.read(pem.getBytes(StandardCharsets.UTF_8), keyPassword());
    } catch (InvalidKeySpecException | IOException e) {
      throw unreadable(texts.get(0).key(), "PEM text", "paste it again", e);
    } catch (GeneralSecurityException e) {
      throw unreadable(
          key(), "PEM text", "paste the certificates again, each before its issuer", e);
    }
  }

  /**
   * Returns the error for a load failure. Only {@link PemFile}'s messages are quoted, since others
   * may reveal the store's contents.
   */
  private BrokerException unreadable(String key, String what, String remedy, Exception e) {
    // This cause is how the JDK reports a wrong password.
    if (e.getCause() instanceof UnrecoverableKeyException) {
      return BrokerException.misconfigured(
          secretInUse().key(), "the password does not open the store", e);
    }
    return BrokerException.misconfigured(
        key,
        "the %s cannot be read (%s): %s"
            .formatted(
                what,
                e.getClass().getSimpleName(),
                e instanceof InvalidKeySpecException ? "it has " + e.getMessage() : remedy),
        e);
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
    return password() == null && !isText()
        ? BrokerException.misconfigured(
            secret.key(),
            "found no "
                + what
                + " in "
                + file
                + "; check that file, or set this password if the file has one",
            cause)
        : BrokerException.misconfigured(
            key(), "the store has no " + what + "; check its content and its password", cause);
  }
}
