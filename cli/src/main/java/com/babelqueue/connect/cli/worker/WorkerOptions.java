package com.babelqueue.connect.cli.worker;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.address.BrokerUri;
import com.babelqueue.connect.broker.tls.TlsClient;
import com.babelqueue.connect.broker.tls.TlsSettings;
import com.babelqueue.connect.cli.console.CommandFailure;
import com.babelqueue.connect.cli.console.Context;
import com.babelqueue.connect.config.Setting;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for the worker's address, authentication and TLS. */
public final class WorkerOptions {
  private static final String TLS = "worker.";

  @Option(
      names = "--worker",
      order = 50,
      paramLabel = "URL",
      description =
          "The worker's REST API. Default: $BABELQUEUE_WORKER, else http://localhost:8083.")
  @Nullable String url;

  @Option(
      names = "--user",
      order = 51,
      paramLabel = "NAME[:PASSWORD]",
      description =
          "Basic authentication. Default: $BABELQUEUE_WORKER_USER. Prefer $BABELQUEUE_WORKER_PASSWORD for the password.")
  @Nullable String user;

  @Option(
      names = {"--truststore", "--cacert"},
      order = 52,
      paramLabel = "FILE",
      description =
          "CA certificates to trust: PEM, PKCS12 or JKS. Default: $BABELQUEUE_TRUSTSTORE. Password: $BABELQUEUE_TRUSTSTORE_PASSWORD.")
  @Nullable Path trustStore;

  @Option(
      names = "--keystore",
      order = 53,
      paramLabel = "FILE",
      description =
          "Client key and certificate: PEM, PKCS12 or JKS. Default: $BABELQUEUE_KEYSTORE. Password: $BABELQUEUE_KEYSTORE_PASSWORD.")
  @Nullable Path keyStore;

  /** Whether the worker is the default one on this machine. */
  public boolean isDefault(Context context) {
    return url == null && context.variable("BABELQUEUE_WORKER") == null;
  }

  public Worker client(Context context, Duration timeout) {
    String given = url != null ? url : context.variable("BABELQUEUE_WORKER");
    String address = Objects.requireNonNullElse(given, "http://localhost:8083");
    URI uri = parse(address.contains("://") ? address : "http://" + address);
    String credentials = user != null ? user : uri.getUserInfo();
    if (credentials != null && !credentials.contains(":")) {
      String password = context.variable("BABELQUEUE_WORKER_PASSWORD");
      if (password == null) {
        throw new CommandFailure(
            "No password was given for the worker's user. Set BABELQUEUE_WORKER_PASSWORD.");
      }
      credentials += ":" + password;
    }
    if (credentials != null) {
      context.terminal().secrets().add(credentials.substring(credentials.indexOf(':') + 1));
    }
    String scheme = uri.getScheme().toLowerCase(Locale.ROOT);
    HttpClient.Builder http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    if (trustStore != null || keyStore != null) {
      if (!scheme.equals("https")) {
        throw new CommandFailure(
            "The worker's URL is not https, so the truststore and keystore would not be used. Change --worker.");
      }
      http.sslContext(tls(context));
    }
    String port = uri.getPort() < 0 ? "" : ":" + uri.getPort();
    String base = scheme + "://" + uri.getHost() + port + uri.getRawPath().replaceFirst("/+$", "");
    return new Worker(http.build(), base, credentials, timeout);
  }

  private static URI parse(String address) {
    // The address is not quoted, since it may hold a password in an unexpected place.
    String malformed =
        "The worker's address is not an HTTP URL. Use the form --worker http://host:8083.";
    try {
      URI uri = new URI(address);
      if (uri.getHost() == null
          || uri.getPort() > 65_535
          || !uri.getScheme().matches("(?i)https?")) {
        throw new CommandFailure(
            BrokerUri.underscoreInHost(address)
                .map(cause -> "--worker: " + cause + ".")
                .orElse(malformed));
      }
      return uri;
    } catch (URISyntaxException e) {
      throw new CommandFailure(malformed, e);
    }
  }

  /** Builds the TLS context, reading the stores as the connectors do. */
  private SSLContext tls(Context context) {
    Setting<String> address = Setting.text(TLS + "url").low("The worker.");
    TlsSettings keys = new TlsSettings(TLS);
    ConfigDef definition = Setting.define(new ConfigDef(), address);
    keys.define(definition, address, "https");
    Map<String, String> settings = new HashMap<>();
    Map<String, String> names = new HashMap<>();
    BiConsumer<String, @Nullable Path> store =
        (kind, file) -> {
          String key = TLS + "ssl." + kind;
          String variable = "BABELQUEUE_" + kind.toUpperCase(Locale.ROOT) + "_PASSWORD";
          settings.put(key + ".location", Objects.toString(file, ""));
          settings.put(
              key + ".password", Objects.requireNonNullElse(context.variable(variable), ""));
          names.put(key + ".location", "--" + kind + " " + file);
          names.put(key + ".password", variable);
        };
    store.accept("truststore", trustStore);
    store.accept("keystore", keyStore);
    try {
      return new TlsClient(
              keys, new AbstractConfig(definition, settings, false), address.key(), true)
          .context();
    } catch (BrokerException e) {
      String key = String.valueOf(e.setting());
      throw new CommandFailure(e.getMessage().replace(key, names.getOrDefault(key, key)) + ".", e);
    }
  }
}
