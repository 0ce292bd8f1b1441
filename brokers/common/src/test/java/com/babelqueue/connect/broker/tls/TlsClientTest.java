package com.babelqueue.connect.broker.tls;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;

import com.babelqueue.connect.broker.credentials.RotatableConfig;
import com.babelqueue.connect.config.Setting;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.AlgorithmParameters;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigTransformer;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What settings say before anybody connects; handshakes are met with real brokers. */
class TlsClientTest {
  private static final String PASSWORD = "canary-secret";
  private static final TlsSettings KEYS = new TlsSettings("mq.");

  @TempDir private static Path folder;

  @BeforeAll
  static void makeStores() throws Exception {
    TrustManagerFactory jdk =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    jdk.init((KeyStore) null);
    X509Certificate any = ((X509TrustManager) jdk.getTrustManagers()[0]).getAcceptedIssuers()[0];
    KeyPairGenerator keys = KeyPairGenerator.getInstance("EC");
    char[] password = PASSWORD.toCharArray();

    KeyStore trust = store();
    trust.setCertificateEntry("any", any);
    write("trust.p12", trust);
    KeyStore key = store();
    key.setKeyEntry(
        "own", keys.generateKeyPair().getPrivate(), password, new X509Certificate[] {any});
    write("key.p12", key);
    write("empty.p12", store());
    Files.writeString(folder.resolve("text.p12"), "no store");

    PrivateKey plain = keys.generateKeyPair().getPrivate();
    String certificate = pem("CERTIFICATE", any.getEncoded());
    Files.writeString(folder.resolve("trust.pem"), "a comment\n" + certificate + certificate);
    Files.writeString(
        folder.resolve("key.pem"), certificate + pem("PRIVATE KEY", plain.getEncoded()));
    Files.writeString(
        folder.resolve("locked.pem"),
        pem("ENCRYPTED PRIVATE KEY", encrypted(plain.getEncoded())) + certificate);
    // As Windows PowerShell writes what is redirected into a file.
    Files.writeString(
        folder.resolve("wide.pem"),
        "\uFEFF" + Files.readString(folder.resolve("key.pem")).replace("\n", "\r\n"),
        UTF_16LE);
    Files.writeString(folder.resolve("alone.pem"), pem("PRIVATE KEY", plain.getEncoded()));
    Files.writeString(
        folder.resolve("older.pem"), certificate + pem("RSA PRIVATE KEY", new byte[9]));
    Files.writeString(folder.resolve("broken.pem"), pem("CERTIFICATE", new byte[9]));
  }

  private static String pem(String kind, byte[] content) {
    return "-----BEGIN %1$s-----%n%2$s%n-----END %1$s-----%n"
        .formatted(kind, Base64.getMimeEncoder().encodeToString(content));
  }

  private static byte[] encrypted(byte[] key) throws Exception {
    String algorithm = "PBEWithHmacSHA256AndAES_256";
    Cipher cipher = Cipher.getInstance(algorithm);
    cipher.init(
        Cipher.ENCRYPT_MODE,
        SecretKeyFactory.getInstance(algorithm)
            .generateSecret(new PBEKeySpec(PASSWORD.toCharArray())));
    AlgorithmParameters parameters = AlgorithmParameters.getInstance("PBES2");
    parameters.init(cipher.getParameters().getEncoded());
    return new EncryptedPrivateKeyInfo(parameters, cipher.doFinal(key)).getEncoded();
  }

  @ParameterizedTest
  @CsvSource({
    "trust.pem, key.pem, ",
    "trust.pem, locked.pem, canary-secret",
    "key.pem, key.pem,",
    "wide.pem, wide.pem,"
  })
  void storesMayBePem(String trust, String key, String password) throws Exception {
    TlsClient client =
        client(
            true,
            "truststore.location",
            trust,
            "keystore.location",
            key,
            "keystore.password",
            password);

    assertThat(problems(client)).isEmpty();
    assertThat(client.keyStore().keys().getClientAliases("EC", null)).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "older.pem, openssl pkcs8",
    "alone.pem, append the certificate",
    "absent.pem, check the path"
  })
  void aStoreThatCannotBeReadSaysWhatToDo(String file, String remedy) {
    assertThat(problems(client(true, "keystore.location", file)).values())
        .singleElement()
        .asString()
        .contains(remedy);
  }

  static Stream<UnaryOperator<String>> pastes() {
    return Stream.of(
        text -> text,
        text -> text.replaceAll("\\R", "\r\n"),
        text -> text.replaceAll("\\R", " "),
        text -> text.replaceAll("\\R", ""),
        text -> text.replaceAll("\\R", "\\\\n"),
        text -> text.replaceAll("\\R", "\\\\r\\\\n").replace("/", "\\/"),
        text -> text.replace("BEGIN ", "BEGIN\n    "),
        text -> "Bag Attributes\n# Issuer: ours\n" + text);
  }

  @ParameterizedTest
  @MethodSource("pastes")
  void storesMayBePastedText(UnaryOperator<String> paste) throws Exception {
    String certificates = paste.apply(text("trust.pem"));
    for (String key : List.of("alone.pem", "locked.pem")) {
      TlsClient client =
          client(
              true,
              "truststore.certificates",
              certificates,
              "keystore.certificate.chain",
              certificates,
              "keystore.key",
              paste.apply(text(key)),
              "key.password",
              key.equals("locked.pem") ? PASSWORD : "");

      assertThat(problems(client)).isEmpty();
      assertThat(client.trustStore().trusted().getAcceptedIssuers()).hasSize(1);
      assertThat(client.keyStore().keys().getClientAliases("EC", null)).hasSize(1);
    }
  }

  @Test
  void textMayComeFromAConfigProviderThatRotatesIt(@TempDir Path secrets) throws Exception {
    Map<String, String> posted =
        Map.of(
            "mq.ssl.truststore.certificates", "${dir:" + folder + ":trust.pem}",
            "mq.ssl.keystore.certificate.chain", "${dir:" + folder + ":trust.pem}",
            "mq.ssl.keystore.key", "${dir:" + secrets + ":key}");
    Files.writeString(secrets.resolve("key"), text("alone.pem"));
    try (DirectoryConfigProvider provider = new DirectoryConfigProvider()) {
      provider.configure(Map.of());
      ConfigTransformer worker = new ConfigTransformer(Map.of("dir", provider));
      Map<String, String> started = worker.transform(posted).data();
      RotatableConfig config = new RotatableConfig(definition(), started, false) {};
      config.rotateCredentialsFrom(started, () -> worker.transform(posted).data());
      TlsClient client = new TlsClient(KEYS, config, "mq.address", true);
      assertThat(problems(client)).isEmpty();
      assertThat(client.trustStore().trusted().getAcceptedIssuers()).hasSize(1);

      PrivateKey next = KeyPairGenerator.getInstance("EC").generateKeyPair().getPrivate();
      Files.writeString(secrets.resolve("key"), pem("PRIVATE KEY", next.getEncoded()));
      RotatableConfig.rereadCredentials(config);

      X509KeyManager keys = client.keyStore().keys();
      assertThat(keys.getPrivateKey(keys.getClientAliases("EC", null)[0])).isEqualTo(next);
    }
  }

  @Test
  void theKeyStorePasswordAlsoOpensAKeyInText() throws Exception {
    assertThat(
            problems(
                client(true, "keystore.key", text("locked.pem"), "keystore.password", PASSWORD)))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "alone.pem, , , keystore.certificate.chain",
    ", trust.pem, , keystore.key",
    "text.p12, trust.pem, , keystore.key",
    "older.pem, trust.pem, , keystore.key",
    "alone.pem, broken.pem, , keystore.certificate.chain",
    "locked.pem, trust.pem, , key.password",
    "locked.pem, trust.pem, wrong, key.password",
    ", , unused, key.password"
  })
  void unusableTextNamesItsSettingAndQuotesNothing(
      String key, String chain, String password, String blamed) throws Exception {
    Map<String, String> problems =
        problems(
            client(
                true,
                "keystore.key",
                text(key),
                "keystore.certificate.chain",
                text(chain),
                "key.password",
                password));

    assertThat(problems).containsOnlyKeys("mq.ssl." + blamed);
    assertThat(problems.toString()).doesNotContainPattern("[A-Za-z0-9+/]{30}");
  }

  @Test
  void aStoreIsEitherAFileOrText() throws Exception {
    assertThat(
            problems(
                client(
                    true,
                    "truststore.certificates",
                    text("trust.pem"),
                    "truststore.location",
                    "trust.pem")))
        .containsOnlyKeys("mq.ssl.truststore.location");
  }

  private static String text(String file) throws Exception {
    return file == null ? "" : Files.readString(folder.resolve(file));
  }

  private static KeyStore store() throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }

  private static void write(String name, KeyStore store) throws Exception {
    try (OutputStream out = Files.newOutputStream(folder.resolve(name))) {
      store.store(out, PASSWORD.toCharArray());
    }
  }

  @Test
  void isOffByDefaultAndVerifiesHostNames() {
    assertThat(client(false).isOn()).isFalse();
    assertThat(client(false).verifiesHostname()).isTrue();
    assertThat(client(true).isOn()).isTrue();
    assertThat(client(true, "enabled", "false").isOn()).as("the address asks for it").isTrue();
    assertThat(client(false, "enabled", "true").isOn()).isTrue();
  }

  @Test
  void completeSettingsHaveNoProblem() {
    assertThat(problems(client(false))).isEmpty();
    assertThat(problems(client(true))).isEmpty();
    assertThat(
            problems(
                client(
                    true,
                    "truststore.location",
                    "trust.p12",
                    "truststore.password",
                    PASSWORD,
                    "keystore.location",
                    "key.p12",
                    "keystore.password",
                    PASSWORD,
                    "verify.hostname",
                    "false")))
        .isEmpty();
  }

  /** A form in a browser sends what was left empty. */
  @Test
  void emptySettingsAreNone() {
    assertThat(
            problems(
                client(
                    false,
                    "truststore.location",
                    "",
                    "truststore.password",
                    "",
                    "verify.hostname",
                    "true")))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "truststore.location, trust.p12",
    "keystore.location, key.p12",
    "verify.hostname, false"
  })
  void whatMeansNothingWithoutTlsNamesWhatSwitchesItOn(String key, String value) {
    Map<String, String> problems = problems(client(false, key, value));

    assertThat(problems).containsOnlyKeys("mq.ssl.enabled");
    assertThat(problems.get("mq.ssl.enabled")).contains("mq.ssl." + key, "mq.address");
  }

  @ParameterizedTest
  @CsvSource({"truststore", "keystore"})
  void aPasswordNeedsItsStore(String store) {
    assertThat(problems(client(true, store + ".password", PASSWORD)))
        .containsOnlyKeys("mq.ssl." + store + ".location");
    assertThat(problems(client(false, store + ".password", PASSWORD)))
        .containsOnlyKeys("mq.ssl." + store + ".location", "mq.ssl.enabled");
  }

  @ParameterizedTest
  @CsvSource({
    "truststore, missing.p12, canary-secret, location",
    "truststore, text.p12, canary-secret, location",
    "truststore, empty.p12, canary-secret, location",
    "truststore, trust.p12, canary-other, password",
    "truststore, trust.p12, , password",
    "keystore, missing.p12, canary-secret, location",
    "keystore, trust.p12, canary-secret, location",
    "keystore, key.p12, canary-other, password",
    "keystore, key.p12, , password",
    "truststore, broken.pem, , location",
    "keystore, trust.pem, canary-secret, location",
    "keystore, alone.pem, , location",
    "keystore, older.pem, , location",
    "keystore, locked.pem, canary-other, password",
    "keystore, locked.pem, , password"
  })
  void aStoreThatIsOfNoUseNamesItsOwnSetting(
      String store, String file, String password, String fault) {
    Map<String, String> problems =
        problems(client(true, store + ".location", file, store + ".password", password));

    assertThat(problems).containsOnlyKeys("mq.ssl." + store + "." + fault);
    assertThat(problems.toString()).doesNotContain("canary");
  }

  private static ConfigDef definition() {
    ConfigDef definition = new ConfigDef();
    KEYS.define(definition, Setting.text("mq.address").high(""), "^mqs:");
    return definition;
  }

  private static Map<String, String> problems(TlsClient client) {
    Map<String, String> problems = new TreeMap<>();
    client.check(problems::put);
    return problems;
  }

  private static TlsClient client(boolean addressAsks, String... pairs) {
    Map<String, String> props = new HashMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      String value = pairs[i + 1];
      boolean file = pairs[i].endsWith("location") && !value.isEmpty();
      props.put("mq.ssl." + pairs[i], file ? folder.resolve(value).toString() : value);
    }
    return new TlsClient(
        KEYS, new AbstractConfig(definition(), props, false), "mq.address", addressAsks);
  }
}
