package com.babelqueue.connect.broker.tls;

import com.babelqueue.connect.config.AsciiText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Reads certificates and a private key from one PEM file, the format of most certificate
 * authorities and of Kubernetes. Stateless; errors quote nothing of the file.
 */
final class PemFile {
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----(.*?)-----END ", Pattern.DOTALL);

  private static final String BEGIN = "-----BEGIN ";
  private static final String CERTIFICATE = "CERTIFICATE";
  private static final String KEY = "PRIVATE KEY";
  private static final String ENCRYPTED_KEY = "ENCRYPTED PRIVATE KEY";

  private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA", "DSA");

  private PemFile() {}

  static boolean is(byte[] file) {
    return AsciiText.of(file).contains(BEGIN);
  }

  /**
   * Converts the file to a key store: the private key with all certificates as its chain or,
   * without a key, one entry per certificate.
   *
   * @param password decrypts an encrypted key, and protects the key in the store; may be empty
   * @throws GeneralSecurityException with an {@link UnrecoverableKeyException} as its cause if the
   *     password is wrong
   */
  static KeyStore read(byte[] file, char[] password) throws GeneralSecurityException, IOException {
    List<Certificate> certificates = new ArrayList<>();
    PrivateKey key = null;
    Matcher block = BLOCK.matcher(AsciiText.of(file));
    while (block.find()) {
      String kind = block.group(1);
      if (kind.equals(CERTIFICATE)) {
        certificates.add(
            CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(content(block))));
      } else if (kind.equals(KEY)) {
        key = key(new PKCS8EncodedKeySpec(content(block)));
      } else if (kind.equals(ENCRYPTED_KEY)) {
        key = key(decrypted(content(block), password));
      } else if (kind.endsWith(KEY)) {
        throw new InvalidKeySpecException(
            "a key in the older format " + kind + "; convert it with openssl pkcs8 -topk8");
      }
    }
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    if (key != null && certificates.isEmpty()) {
      throw new InvalidKeySpecException(
          "a key without its certificate; append the certificate to the file");
    }
    if (key != null) {
      store.setKeyEntry("key", key, password, certificates.toArray(Certificate[]::new));
    } else {
      for (Certificate certificate : certificates) {
        store.setCertificateEntry("certificate-" + store.size(), certificate);
      }
    }
    return store;
  }

  private static byte[] content(Matcher block) throws GeneralSecurityException {
    try {
      return Base64.getMimeDecoder().decode(block.group(2));
    } catch (IllegalArgumentException e) {
      throw new InvalidKeySpecException("a block that is not valid Base64; export it again", e);
    }
  }

  private static PrivateKey key(PKCS8EncodedKeySpec spec) throws GeneralSecurityException {
    for (String algorithm : ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(spec);
      } catch (InvalidKeySpecException e) {
        // The key has another algorithm; try the next.
      }
    }
    throw new InvalidKeySpecException(
        "a key that is damaged, or whose algorithm is not one of " + ALGORITHMS);
  }

  private static PKCS8EncodedKeySpec decrypted(byte[] key, char[] password)
      throws GeneralSecurityException, IOException {
    EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(key);
    // In the newer scheme, PBES2, only the parameters name the algorithm.
    String algorithm =
        info.getAlgName().startsWith("PBEWith")
            ? info.getAlgName()
            : String.valueOf(info.getAlgParameters());
    try {
      Cipher cipher = Cipher.getInstance(algorithm);
      cipher.init(
          Cipher.DECRYPT_MODE,
          SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(password)),
          info.getAlgParameters());
      return info.getKeySpec(cipher);
    } catch (GeneralSecurityException e) {
      throw new KeyStoreException(
          "an encrypted key that the password does not decrypt",
          new UnrecoverableKeyException(e.getClass().getSimpleName()));
    }
  }
}
