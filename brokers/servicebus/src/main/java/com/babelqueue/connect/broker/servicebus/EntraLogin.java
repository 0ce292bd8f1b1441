package com.babelqueue.connect.broker.servicebus;

import com.azure.core.credential.TokenCredential;
import com.azure.core.util.Configuration;
import com.azure.identity.AzureAuthorityHosts;
import com.azure.identity.ClientCertificateCredentialBuilder;
import com.azure.identity.ClientSecretCredentialBuilder;
import com.azure.identity.DefaultAzureCredentialBuilder;
import com.babelqueue.connect.broker.address.HttpAddress;
import com.babelqueue.connect.broker.credentials.RotatableConfig;
import com.babelqueue.connect.broker.definition.ConfigSection;
import com.babelqueue.connect.broker.tls.PemText;
import com.babelqueue.connect.config.Setting;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/**
 * Authentication with Microsoft Entra. It uses an application's secret or certificate if one is
 * configured, so that connectors on one worker can have different identities, and otherwise the
 * identity of the worker's machine. Thread-safe.
 */
final class EntraLogin {
  private static final Setting<String> TENANT =
      Setting.text("servicebus.tenant.id")
          .medium("Tenant", "The Microsoft Entra tenant of servicebus.client.id.");

  private static final Setting<String> CLIENT =
      Setting.text("servicebus.client.id")
          .medium(
              "Application",
              "The application (client) id to authenticate as, with servicebus.client.secret or servicebus.client.certificate.*. If unset, Azure's default credential chain is used.");

  static final Setting<Password> SECRET =
      Setting.secret("servicebus.client.secret")
          .medium(
              "Application secret",
              "The client secret of the Microsoft Entra application in servicebus.client.id.");

  static final Setting<String> CERTIFICATE =
      Setting.text("servicebus.client.certificate.location")
          .low(
              "Application certificate",
              "A PEM file with the certificate and private key of the application in servicebus.client.id.");

  private static final Setting<Password> CHAIN =
      Setting.secret("servicebus.client.certificate.chain")
          .low(
              "Application certificate text",
              "The application's certificate, as PEM text instead of a file.");

  private static final Setting<Password> KEY =
      Setting.secret("servicebus.client.certificate.key")
          .low(
              "Application key",
              "The application's unencrypted PKCS #8 private key, as PEM text instead of a file.");

  static final Setting<String> MANAGED_IDENTITY =
      Setting.text("servicebus.managed.identity.client.id")
          .low(
              "Managed identity",
              "The client id of a user-assigned managed identity, needed if the worker's machine has several identities.");

  static final Setting<String> AUTHORITY =
      Setting.text("servicebus.authority.host", null, new HttpAddress())
          .low(
              "Authority",
              "The Microsoft Entra endpoint, such as https://login.microsoftonline.us. The "
                  + "default is the environment variable AZURE_AUTHORITY_HOST, or else the "
                  + "endpoint of the namespace's cloud (public, China or Government).");

  /** The authority hosts of the national clouds, by the suffix of a namespace's host name. */
  private static final Map<String, String> CLOUDS =
      Map.of(
          ".chinacloudapi.cn",
          AzureAuthorityHosts.AZURE_CHINA,
          ".usgovcloudapi.net",
          AzureAuthorityHosts.AZURE_GOVERNMENT);

  /** Entra's documented error codes for a tenant or an application that it does not know. */
  private static final Map<String, Setting<String>> CODES =
      Map.of("AADSTS90002:", TENANT, "AADSTS900023:", TENANT, "AADSTS700016:", CLIENT);

  private final AbstractConfig config;

  /** The cached credential, or null before its first use. Guarded by this. */
  private @Nullable TokenCredential credential;

  /**
   * The {@link RotatableConfig#credentialsVersion} and the certificate file's modification time
   * when {@link #credential} was built.
   */
  private List<Long> builtFrom = List.of();

  EntraLogin(AbstractConfig config) {
    this.config = config;
  }

  static void define(ConfigSection section) {
    section.addWith(
        Map.of(ServiceBusSettings.NAMESPACE.key(), "."),
        TENANT,
        CLIENT,
        SECRET,
        CERTIFICATE,
        CHAIN,
        KEY,
        MANAGED_IDENTITY,
        AUTHORITY);
  }

  /**
   * Reports invalid combinations of settings.
   *
   * @param inUse whether the connector authenticates with Microsoft Entra
   */
  void check(boolean inUse, BiConsumer<String, String> problems) {
    for (Setting<?> setting :
        List.of(TENANT, CLIENT, SECRET, CERTIFICATE, CHAIN, KEY, MANAGED_IDENTITY, AUTHORITY)) {
      if (!inUse && text(setting).isPresent()) {
        problems.accept(setting.key(), "has no effect without " + ServiceBusSettings.NAMESPACE);
      }
    }
    boolean secret = text(SECRET).isPresent();
    boolean certificate = text(CERTIFICATE).isPresent() || hasPemText();
    checkCertificate(problems);
    if (text(TENANT).filter(tenant -> tenant.contains(" ")).isPresent()) {
      problems.accept(TENANT.key(), "must be the tenant's id or domain, not its display name");
    }
    if (text(AUTHORITY).filter(url -> !url.startsWith("https://")).isPresent()) {
      problems.accept(AUTHORITY.key(), "must begin with https://");
    }
    if (inUse && text(CERTIFICATE).filter(file -> !new File(file).canRead()).isPresent()) {
      problems.accept(
          CERTIFICATE.key(),
          "the worker cannot read this file; check the path and its permissions");
    }
    if (text(MANAGED_IDENTITY).isPresent() && (secret || certificate)) {
      problems.accept(
          MANAGED_IDENTITY.key(),
          "has no effect with an application's secret or certificate; remove either this setting or the application's credentials");
    }
    if (secret || certificate || text(CLIENT).isPresent() || text(TENANT).isPresent()) {
      for (Setting<String> setting : List.of(TENANT, CLIENT)) {
        if (text(setting).isEmpty()) {
          problems.accept(setting.key(), "must be set to authenticate as an application");
        }
      }
      if (!secret && !certificate) {
        problems.accept(SECRET.key(), "Either " + SECRET + " or " + CERTIFICATE + " must be set");
      }
    }
  }

  private void checkCertificate(BiConsumer<String, String> problems) {
    if (text(SECRET).isPresent() && text(CERTIFICATE).isPresent()) {
      problems.accept(
          CERTIFICATE.key(), "Only one of " + SECRET + " and " + CERTIFICATE + " may be set");
    }
    if (!hasPemText()) {
      return;
    }
    if (text(SECRET).isPresent() || text(CERTIFICATE).isPresent()) {
      problems.accept(KEY.key(), "cannot be combined with " + SECRET + " or " + CERTIFICATE);
    }
    if (!pemText().contains("BEGIN PRIVATE KEY")) {
      problems.accept(
          KEY.key(),
          "must be an unencrypted PKCS #8 key, from its BEGIN line to its END line; openssl pkcs8 -topk8 -nocrypt converts other keys");
    }
    if (!PemText.hasCertificate(pemText())) {
      problems.accept(
          CHAIN.key(), "must be a PEM certificate, from its BEGIN line to its END line");
    }
  }

  private String pemText() {
    return PemText.blocks(text(KEY).orElse("")) + PemText.blocks(text(CHAIN).orElse(""));
  }

  private boolean hasPemText() {
    return text(KEY).isPresent() || text(CHAIN).isPresent();
  }

  /**
   * Returns the credential, which is rebuilt only if the settings' credentials or the certificate
   * file change. It caches tokens, so a reconnect works while the token service is unavailable.
   */
  synchronized TokenCredential credential() {
    TokenCredential known = credential;
    List<Long> now =
        List.of(
            (long) RotatableConfig.credentialsVersion(config),
            text(CERTIFICATE).map(file -> new File(file).lastModified()).orElse(0L));
    if (known == null || !now.equals(builtFrom)) {
      builtFrom = now;
      TokenRequests http = new TokenRequests(new HttpProxy(config), authority());
      known = http.explaining(build(http));
      credential = known;
    }
    return known;
  }

  /**
   * Returns the setting to blame for refused credentials, or empty if the identity comes from the
   * environment alone.
   */
  Optional<String> credentialKey() {
    return Stream.of(SECRET, CERTIFICATE, CHAIN, KEY, MANAGED_IDENTITY)
        .filter(setting -> text(setting).isPresent())
        .map(Setting::key)
        .findFirst();
  }

  /**
   * Returns the tenant or client id setting, if Entra's error code shows that its value is wrong.
   */
  static Optional<String> keyOfCode(String refusal) {
    return CODES.entrySet().stream()
        .filter(code -> refusal.contains(code.getKey()))
        .map(code -> code.getValue().key())
        .findFirst();
  }

  /** Returns the URL of the Microsoft Entra endpoint that issues tokens. */
  String authority() {
    String namespace = text(ServiceBusSettings.NAMESPACE).orElse("").toLowerCase(Locale.ROOT);
    return text(AUTHORITY)
        .or(() ->
            Optional.ofNullable(
                Configuration.getGlobalConfiguration()
                    .get(Configuration.PROPERTY_AZURE_AUTHORITY_HOST)))
        .or(() ->
            CLOUDS.entrySet().stream()
                .filter(cloud -> namespace.endsWith(cloud.getKey()))
                .map(Map.Entry::getValue)
                .findFirst())
        .orElse(AzureAuthorityHosts.AZURE_PUBLIC_CLOUD);
  }

  private TokenCredential build(TokenRequests http) {
    if (text(SECRET).isPresent()) {
      return new ClientSecretCredentialBuilder()
          .httpClient(http)
          .authorityHost(authority())
          .tenantId(text(TENANT).orElse(null))
          .clientId(text(CLIENT).orElse(null))
          .clientSecret(text(SECRET).get())
          .build();
    }
    if (text(CERTIFICATE).isPresent() || hasPemText()) {
      ClientCertificateCredentialBuilder application =
          new ClientCertificateCredentialBuilder()
              .httpClient(http)
              .authorityHost(authority())
              .tenantId(text(TENANT).orElse(null))
              .clientId(text(CLIENT).orElse(null));
      return text(CERTIFICATE)
          .map(application::pemCertificate)
          .orElseGet(() ->
              application.pemCertificate(
                  new ByteArrayInputStream(pemText().getBytes(StandardCharsets.UTF_8))))
          .build();
    }
    DefaultAzureCredentialBuilder chain =
        new DefaultAzureCredentialBuilder().httpClient(http).authorityHost(authority());
    text(MANAGED_IDENTITY).ifPresent(chain::managedIdentityClientId);
    return chain.build();
  }

  private Optional<String> text(Setting<?> setting) {
    Object value = setting.of(config);
    return Optional.ofNullable(value instanceof Password secret ? secret.value() : (String) value)
        .map(String::strip)
        .filter(text -> !text.isEmpty());
  }
}
