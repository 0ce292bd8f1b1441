package com.babelqueue.connect.broker.address;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.config.ConfigException;

/**
 * Parses a broker's URI and says what is wrong with it. A URI may hold a password, so no error
 * message quotes the URI. Stateless.
 */
public final class BrokerUri {

  private static final String ENCODE =
      "percent-encode special characters in the user and password (@ as %40, # as %23, / as %2F, ? as %3F, % as %25)";
  private static final int MAX_PORT = 65_535;

  private BrokerUri() {}

  /**
   * Parses the URI of one host.
   *
   * @param form the expected form, for error messages
   * @param schemes the allowed schemes, in lower case
   * @throws ConfigException with the cause and the remedy
   */
  public static URI parse(String setting, String text, String form, Set<String> schemes) {
    String scheme = text.substring(0, Math.max(0, text.indexOf("://"))).toLowerCase(Locale.ROOT);
    if (!schemes.contains(scheme)) {
      boolean quoted = text.startsWith("\"") || text.startsWith("'");
      throw refused(
          setting,
          form,
          text.isEmpty()
              ? "it is empty, so fill it in or remove the setting"
              : quoted ? "remove the quotes around it" : "its scheme is missing or wrong");
    }
    URI uri;
    try {
      uri = new URI(text);
    } catch (URISyntaxException e) {
      // The cause is dropped, since it quotes the URI.
      throw refused(setting, form, ENCODE);
    }
    if (uri.getHost() == null) {
      throw refused(setting, form, whyNoHost(text, Objects.toString(uri.getRawAuthority(), "")));
    }
    if (uri.getPort() == 0 || uri.getPort() > MAX_PORT) {
      throw refused(setting, form, "its port must be between 1 and " + MAX_PORT);
    }
    return uri;
  }

  private static String whyNoHost(String text, String authority) {
    if (text.chars().filter(c -> c == '@').count() > (authority.contains("@") ? 1 : 0)) {
      return ENCODE;
    }
    String host = authority.substring(authority.indexOf('@') + 1);
    if (host.contains(",") || host.contains(";")) {
      return "it has several hosts, but the setting takes only one";
    }
    return underscoreInHost(text).orElse("its host or port is missing or malformed");
  }

  /** The cause and remedy if a URI's host has an underscore, as container names often do. */
  public static Optional<String> underscoreInHost(String uri) {
    String hosts = uri.replaceFirst("^[^/]*://", "").split("[/?#]", -1)[0];
    return hosts.indexOf('_', hosts.lastIndexOf('@') + 1) < 0
        ? Optional.empty()
        : Optional.of(
            "a host name in a URI cannot have an underscore, so use a DNS alias or the IP address");
  }

  private static ConfigException refused(String setting, String form, String cause) {
    return new ConfigException(setting + " must be an address of the form " + form + "; " + cause);
  }

  /**
   * Rejects the parts of a URI that its client would ignore.
   *
   * @param understood whether the client reads the query parameter of this name
   * @param remedy gives the advice for a parameter that the client ignores
   * @throws ConfigException naming the parameter
   */
  public static void refuseIgnoredParts(
      String setting, URI uri, Predicate<String> understood, UnaryOperator<String> remedy) {
    String query = Objects.toString(uri.getRawQuery(), "");
    // An @ in the query means that the password has an unescaped ?. The parameter names are then
    // part of the password, and must not be shown.
    if (uri.getRawFragment() != null || (uri.getRawUserInfo() == null && query.contains("@"))) {
      throw new ConfigException(setting + " is cut short by a # or ?; " + ENCODE);
    }
    for (String parameter : query.split("&", -1)) {
      String name = parameter.split("=", -1)[0];
      if (!name.isEmpty() && !understood.test(name)) {
        throw new ConfigException(
            setting
                + " has the parameter "
                + name
                + ", which would be ignored; "
                + remedy.apply(name));
      }
    }
  }
}
