package com.babelqueue.connect.broker.pulsar;

import com.babelqueue.connect.broker.address.BrokerUri;
import com.babelqueue.connect.broker.settings.ValueCheck;
import com.babelqueue.connect.config.StrictValidator;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.config.ConfigException;

/**
 * Validates and parses a service URL. The URL needs a known scheme and at least one host. It must
 * not name a user, since Pulsar's URLs have none and this setting is not masked.
 */
final class ServiceUrl {
  private static final Set<String> TLS_SCHEMES = Set.of("pulsar+ssl", "https");
  private static final Map<String, Integer> PORTS =
      Map.of("pulsar", 6650, "pulsar+ssl", 6651, "http", 80, "https", 443);

  static final StrictValidator VALIDATOR =
      ValueCheck.ofText(
              "pulsar://, pulsar+ssl://, http:// or https:// and hosts", ServiceUrl::check)
          .strictly(ServiceUrl::checkIntended);

  private ServiceUrl() {}

  private static void check(String setting, String url) {
    String text = url.strip();
    int end = text.indexOf("://");
    if (end < 0 || !PORTS.containsKey(scheme(text)) || text.length() == end + 3) {
      throw new ConfigException(setting + " must look like pulsar://host:6650[,host:6650]");
    }
    if (text.indexOf('@') >= 0) {
      throw new ConfigException(
          setting
              + " must not name a user; use "
              + PulsarSettings.AUTH_TOKEN
              + " or "
              + PulsarSettings.AUTH_PLUGIN);
    }
    Optional<String> underscore = BrokerUri.underscoreInHost(text);
    if (underscore.isPresent()) {
      throw new ConfigException(setting + ": " + underscore.get());
    }
  }

  private static void checkIntended(String setting, String url) {
    if (url.contains("?") || url.contains("#")) {
      throw new ConfigException(
          setting
              + " has parameters, which would be ignored; use pulsar+ssl:// for TLS and "
              + PassThrough.CLIENT.prefix()
              + "* for other options");
    }
    if (scheme(url).startsWith("pulsar") && url.matches(".*://.*/.+")) {
      throw new ConfigException(
          setting
              + " has a path, which would be ignored; name the tenant and namespace with each topic");
    }
  }

  /** Whether connections to a valid URL are encrypted. */
  static boolean usesTls(String url) {
    return TLS_SCHEMES.contains(scheme(url.strip()));
  }

  /** The addresses of a valid URL, unresolved; none if the JDK cannot parse one of them. */
  static List<InetSocketAddress> addresses(String url) {
    String text = url.strip();
    String scheme = scheme(text);
    List<InetSocketAddress> addresses = new ArrayList<>();
    for (String host : text.substring(scheme.length() + 3).split(",", -1)) {
      try {
        URI uri = new URI("any://" + host.strip());
        if (uri.getHost() == null) {
          return List.of();
        }
        addresses.add(
            InetSocketAddress.createUnresolved(
                uri.getHost(),
                uri.getPort() < 0 ? Objects.requireNonNull(PORTS.get(scheme)) : uri.getPort()));
      } catch (URISyntaxException e) {
        return List.of();
      }
    }
    return addresses;
  }

  static String scheme(String url) {
    return url.substring(0, Math.max(0, url.indexOf("://"))).toLowerCase(Locale.ROOT);
  }
}
