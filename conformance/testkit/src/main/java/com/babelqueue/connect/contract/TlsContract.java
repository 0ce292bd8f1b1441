package com.babelqueue.connect.contract;

import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.harness.ConfigErrors;
import com.babelqueue.connect.harness.TlsEndpoint;
import java.nio.file.Files;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * What every connector holds whose settings say how TLS is used: nothing goes in clear that was
 * meant to be encrypted, and a handshake that fails names the setting to change, as validation
 * shows. The broker wants clients with a certificate, and its own names localhost only.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class TlsContract {
  private static final String RIGHT_HOST = "localhost";
  private static final String OTHER_HOST = "127.0.0.1";

  private final String ssl;

  /**
   * @param broker what the names of the broker's settings begin with, such as {@code redis}
   */
  protected TlsContract(String broker) {
    this.ssl = broker + ".ssl.";
  }

  /** Validates settings of the connector under test, which tries the broker with them. */
  protected abstract List<ConfigErrors> validate(Map<String, String> settings);

  /** The broker's listener. */
  protected abstract TlsEndpoint tls() throws Exception;

  /**
   * Complete settings for the broker's listener, without any store.
   *
   * @param host the name to connect to
   * @param encrypted whether they ask for TLS
   */
  protected abstract Map<String, String> settings(String host, boolean encrypted) throws Exception;

  @Test
  final void aBrokerIsReachedThatTrustsAndIsTrusted() throws Exception {
    assertThat(errors(withStores(RIGHT_HOST))).isEmpty();
  }

  @Test
  final void whomToTrustMayBePem() throws Exception {
    assertThat(errors(trustingPem())).isEmpty();
  }

  /** Both stores, that of whom to trust as a PEM file. */
  private Map<String, String> trustingPem() throws Exception {
    Map<String, String> settings = withStores(RIGHT_HOST);
    settings.put(ssl + "truststore.location", tls().certificatePem().toString());
    settings.remove(ssl + "truststore.password");
    return settings;
  }

  @Test
  final void certificatesAndKeyMayBeText() throws Exception {
    assertThat(errors(withText(RIGHT_HOST))).isEmpty();
  }

  @Test
  final void textVerifiesTheHostName() throws Exception {
    assertThat(errors(withText(OTHER_HOST))).containsOnlyKeys(ssl + "verify.hostname");
  }

  @Test
  final void textIsRefusedWhereNothingIsEncrypted() throws Exception {
    Map<String, String> settings = settings(RIGHT_HOST, false);
    settings.put(ssl + "truststore.certificates", Files.readString(tls().certificatePem()));

    assertThat(errors(settings)).containsOnlyKeys(ssl + "enabled");
  }

  /** Complete settings with PEM text on one line, as a form submits it, instead of the stores. */
  protected final Map<String, String> withText(String host) throws Exception {
    char[] password = tls().trustStorePassword().toCharArray();
    KeyStore store = KeyStore.getInstance(tls().keyStore().toFile(), password);
    String alias = store.aliases().nextElement();
    Map<String, String> settings = settings(host, true);
    settings.put(
        ssl + "truststore.certificates",
        Files.readString(tls().certificatePem()).replace("\n", "\\n"));
    settings.put(
        ssl + "keystore.certificate.chain",
        pem("CERTIFICATE", store.getCertificate(alias).getEncoded()));
    settings.put(
        ssl + "keystore.key", pem("PRIVATE KEY", store.getKey(alias, password).getEncoded()));
    return settings;
  }

  private static String pem(String kind, byte[] content) {
    return "-----BEGIN %1$s----- %2$s -----END %1$s-----"
        .formatted(kind, Base64.getMimeEncoder(64, new byte[] {' '}).encodeToString(content));
  }

  @Test
  final void aCertificateThatNobodyTrustsIsAboutTheTrustStore() throws Exception {
    assertThat(errorsWithout("truststore")).containsOnlyKeys(ssl + "truststore.location");
  }

  @Test
  final void aCertificateOfAnotherHostIsAboutTheCheckOfItsName() throws Exception {
    Map<String, String> settings = withStores(OTHER_HOST);

    assertThat(errors(settings)).containsOnlyKeys(ssl + "verify.hostname");
    settings.put(ssl + "verify.hostname", "false");
    assertThat(errors(settings)).isEmpty();
  }

  @Test
  final void aClientWithoutACertificateIsAboutTheKeyStore() throws Exception {
    assertThat(errorsWithout("keystore")).containsOnlyKeys(ssl + "keystore.location");
  }

  @Test
  final void settingsOfTlsAreRefusedWhereNothingIsEncrypted() throws Exception {
    for (String store : new String[] {"truststore", "keystore"}) {
      Map<String, String> settings = settings(RIGHT_HOST, false);
      settings.put(ssl + store + ".location", tls().trustStore().toString());

      assertThat(errors(settings)).containsOnlyKeys(ssl + "enabled");
      assertThat(errors(settings).get(ssl + "enabled"))
          .singleElement()
          .asString()
          .contains(ssl + store + ".location");
    }
  }

  private Map<String, List<String>> errorsWithout(String store) throws Exception {
    Map<String, String> settings = withStores(RIGHT_HOST);
    settings.keySet().removeIf(key -> key.startsWith(ssl + store + "."));
    return errors(settings);
  }

  /** Complete settings for the broker's listener, encrypted, with both stores. */
  protected final Map<String, String> withStores(String host) throws Exception {
    Map<String, String> settings = settings(host, true);
    settings.put(ssl + "truststore.location", tls().trustStore().toString());
    settings.put(ssl + "truststore.password", tls().trustStorePassword());
    settings.put(ssl + "keystore.location", tls().keyStore().toString());
    settings.put(ssl + "keystore.password", tls().trustStorePassword());
    return settings;
  }

  /** What validation says, by key. */
  protected final Map<String, List<String>> errors(Map<String, String> settings) {
    return validate(settings).stream()
        .collect(Collectors.toMap(ConfigErrors::key, ConfigErrors::errors));
  }
}
