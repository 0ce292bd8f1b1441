package com.babelqueue.connect.testbroker.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.util.Base64;
import java.util.Map;
import org.apache.pulsar.client.api.CryptoKeyReader;
import org.apache.pulsar.client.api.EncryptionKeyInfo;

/** Has a producer encrypt, for whoever has the other half of an RSA key. */
public record EncryptionKey(PublicKey key) implements CryptoKeyReader {
  /** One whose other half nobody has. */
  public static EncryptionKey unknown() {
    try {
      KeyPairGenerator keys = KeyPairGenerator.getInstance("RSA");
      // The default size takes seconds.
      keys.initialize(1024);
      return new EncryptionKey(keys.generateKeyPair().getPublic());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public EncryptionKeyInfo getPublicKey(String name, Map<String, String> metadata) {
    String pem =
        "-----BEGIN PUBLIC KEY-----\n"
            + Base64.getMimeEncoder().encodeToString(key.getEncoded())
            + "\n-----END PUBLIC KEY-----\n";
    return new EncryptionKeyInfo(pem.getBytes(UTF_8), Map.of());
  }

  @Override
  public EncryptionKeyInfo getPrivateKey(String name, Map<String, String> metadata) {
    throw new UnsupportedOperationException();
  }
}
