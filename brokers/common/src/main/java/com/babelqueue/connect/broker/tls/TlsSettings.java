package com.babelqueue.connect.broker.tls;

import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.config.Setting;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.types.Password;

/**
 * The TLS settings that RabbitMQ, Redis, Pulsar and Artemis share, which {@link TlsClient} applies.
 *
 * <p>Key names follow Kafka's ({@code ssl.truststore.location} and so on) after the broker's
 * prefix. Without a trust store the JDK's authorities are trusted.
 */
public final class TlsSettings {
  public final Setting<Boolean> enabled;

  final Setting<Boolean> verify;

  private final Setting<String> trustStore;
  private final Setting<Password> trustStorePassword;
  private final Setting<String> keyStore;
  private final Setting<Password> keyStorePassword;
  private final Setting<Password> certificates;
  private final Setting<Password> chain;
  private final Setting<Password> key;
  private final Setting<Password> keyPassword;

  /** Creates the settings under a broker's prefix, such as {@code rabbitmq.} with its dot. */
  public TlsSettings(String prefix) {
    enabled =
        Setting.flag(prefix + "ssl.enabled", false)
            .medium(
                "Use TLS",
                "Whether the connection uses TLS. A URI with a TLS scheme enables TLS too. Without TLS, validation rejects the other TLS settings.");
    verify =
        Setting.flag(prefix + "ssl.verify.hostname", true)
            .low(
                "Verify host name",
                "Whether the broker's certificate must match the host name that the client connects to.");
    trustStore =
        Setting.text(prefix + "ssl.truststore.location")
            .medium(
                "Trust store",
                "A PKCS12, JKS or PEM file with the certificate authorities to trust; by default the JDK's trust store.");
    trustStorePassword =
        Setting.secret(prefix + "ssl.truststore.password")
            .medium("Trust store password", "The password of the trust store.");
    keyStore =
        Setting.text(prefix + "ssl.keystore.location")
            .low(
                "Key store",
                "A PKCS12, JKS or PEM file with the client's key and certificate, for mutual TLS.");
    keyStorePassword =
        Setting.secret(prefix + "ssl.keystore.password")
            .low("Key store password", "The password of the key store and its key.");
    certificates =
        Setting.secret(prefix + "ssl.truststore.certificates")
            .medium(
                "Trusted certificates",
                "The certificate authorities to trust, as PEM text instead of a file.");
    chain =
        Setting.secret(prefix + "ssl.keystore.certificate.chain")
            .low(
                "Client certificate",
                "The client's certificate and then its issuers, as PEM text instead of a file.");
    key =
        Setting.secret(prefix + "ssl.keystore.key")
            .low("Client key", "The client's PKCS #8 private key, as PEM text instead of a file.");
    keyPassword =
        Setting.secret(prefix + "ssl.key.password")
            .low("Client key password", "The password of an encrypted key in PEM text.");
  }

  /**
   * Adds the keys to a definition.
   *
   * @param address the setting with the broker's address
   * @param scheme a regular expression for the beginning of an address that turns on TLS
   */
  public void define(ConfigDef def, Setting<?> address, String scheme) {
    new ConfigSection(def, "TLS")
        .add(enabled)
        .addWith(
            Map.of(enabled, "true", address, scheme),
            verify,
            certificates,
            trustStore,
            trustStorePassword,
            chain,
            key,
            keyPassword,
            keyStore,
            keyStorePassword);
  }

  TlsStore trustStore(AbstractConfig config) {
    return new TlsStore(
        config, trustStore, trustStorePassword, List.of(certificates), trustStorePassword);
  }

  TlsStore keyStore(AbstractConfig config) {
    return new TlsStore(config, keyStore, keyStorePassword, List.of(key, chain), keyPassword);
  }
}
