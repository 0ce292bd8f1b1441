package com.babelqueue.connect.broker.pulsar;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.pulsar.internal.CryptoProvider;
import com.babelqueue.connect.broker.pulsar.internal.Decryption;
import com.babelqueue.connect.config.AsciiText;
import com.babelqueue.connect.config.Setting;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.pulsar.client.api.ConsumerBuilder;
import org.apache.pulsar.client.api.CryptoKeyReader;
import org.apache.pulsar.client.api.EncryptionKeyInfo;
import org.apache.pulsar.client.api.ProducerBuilder;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys for Pulsar's end-to-end encryption from PEM files, one for each key name that
 * messages carry. A file is read again whenever the client asks for its key, so a replacement takes
 * effect. While a file is missing or damaged, its last valid content is used.
 *
 * <p>Thread-safe.
 */
public final class EncryptionKeys implements CryptoKeyReader {
  private static final long serialVersionUID = 1L;

  public static final Setting<List<String>> PRIVATE =
      files("pulsar.decryption.keys")
          .medium(
              "Private keys",
              "The private keys that decrypt messages, as name=file, such as"
                  + " orders=/etc/keys/orders.pem. Use the producers' key names. A message that"
                  + " no key decrypts is handled according to poison.policy. It keeps the"
                  + " headers needed to decrypt it elsewhere.");

  public static final Setting<List<String>> PUBLIC =
      files("pulsar.encryption.keys")
          .medium(
              "Public keys",
              "The public keys that encrypt messages, as name=file, such as"
                  + " orders=/etc/keys/orders-public.pem. Use the consumers' key names. A"
                  + " consumer needs only one matching private key. A replaced file takes effect"
                  + " within four hours, or after a restart.");

  private static final byte[] NONE = {};

  private final String setting;
  private final Map<String, String> files;
  private final Map<String, byte[]> known = new ConcurrentHashMap<>();

  /**
   * Parses the setting, without reading any file yet.
   *
   * @param setting {@link #PRIVATE} or {@link #PUBLIC}
   */
  public EncryptionKeys(AbstractConfig config, Setting<List<String>> setting) {
    this.setting = setting.key();
    this.files = files(this.setting, setting.of(config));
  }

  private static Setting.Form<List<String>> files(String key) {
    return Setting.list(
        key,
        List.of(),
        ConfigDef.LambdaValidator.with(
            (name, value) -> files(name, (List<?>) value), () -> "a list of name=file.pem"));
  }

  private static Map<String, String> files(String setting, List<?> entries) {
    Map<String, String> files = new LinkedHashMap<>();
    for (Object entry : entries) {
      String[] parts = String.valueOf(entry).split("=", 2);
      if (parts.length < 2
          || parts[0].isBlank()
          || parts[1].isBlank()
          || files.put(parts[0].strip(), parts[1].strip()) != null) {
        throw new ConfigException(setting, entry, "must be name=file, with a unique name");
      }
    }
    return files;
  }

  public boolean isEmpty() {
    return files.isEmpty();
  }

  /**
   * Reads all keys. Call it before a client uses them.
   *
   * @throws BrokerException naming the setting if a key cannot be read
   */
  public void load() throws BrokerException {
    if (!isEmpty()) {
      CryptoProvider.load();
    }
    for (String name : files.keySet()) {
      if (key(name).length == 0) {
        throw BrokerException.misconfigured(
            setting,
            "the file of key "
                + name
                + " cannot be read or has no usable key; check the path, and that the file is a PEM private key (to decrypt) or public key (to encrypt)",
            null);
      }
    }
  }

  /**
   * Returns the current or last valid content of a key's file, or no bytes if the key is not
   * configured or was never readable.
   */
  private byte[] key(String name) {
    byte[] read = files.containsKey(name) ? read(files.get(name)) : null;
    if (read != null) {
      known.put(name, read);
    }
    return known.getOrDefault(name, NONE);
  }

  /**
   * Returns a PEM file's content, or null if it is unreadable or lacks the expected private or
   * public key.
   */
  private byte @Nullable [] read(String file) {
    try {
      byte[] read = AsciiText.of(Files.readAllBytes(Path.of(file))).getBytes(ISO_8859_1);
      PEMParser blocks = new PEMParser(new StringReader(new String(read, ISO_8859_1)));
      for (Object block = blocks.readObject(); block != null; block = blocks.readObject()) {
        boolean found =
            setting.equals(PRIVATE.key())
                ? block instanceof PEMKeyPair || block instanceof PrivateKeyInfo
                : block instanceof SubjectPublicKeyInfo || block instanceof X509CertificateHolder;
        if (found) {
          return read;
        }
      }
      return null;
    } catch (IOException | InvalidPathException e) {
      return null;
    }
  }

  /** Enables encryption on a producer, if keys are configured. */
  public void encrypt(ProducerBuilder<byte[]> producer) {
    if (!isEmpty()) {
      producer.cryptoKeyReader(this);
      files.keySet().forEach(producer::addEncryptionKey);
    }
  }

  /**
   * Enables decryption on a consumer, if keys are configured. A message then has an encryption
   * context only if it is still encrypted.
   */
  public void decrypt(ConsumerBuilder<byte[]> consumer) {
    if (!isEmpty()) {
      consumer.cryptoKeyReader(this).messageCrypto(new Decryption());
    }
  }

  @Override
  public EncryptionKeyInfo getPublicKey(String name, Map<String, String> metadata) {
    return new EncryptionKeyInfo(key(name), Map.of());
  }

  @Override
  public EncryptionKeyInfo getPrivateKey(String name, Map<String, String> metadata) {
    return new EncryptionKeyInfo(key(name), Map.of());
  }
}
