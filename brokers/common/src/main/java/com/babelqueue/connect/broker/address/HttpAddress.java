package com.babelqueue.connect.broker.address;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the http or https address of a server, without path or query. Error messages never quote
 * the address, which may hold a password. Stateless.
 */
public final class HttpAddress implements ConfigDef.Validator {
  @Override
  public void ensureValid(String setting, @Nullable Object value) {
    if (value == null || value.toString().isBlank()) {
      return;
    }
    URI uri = parse(setting, value.toString());
    String path = uri.getRawPath();
    if (!(path.isEmpty() || path.equals("/")) || uri.getRawQuery() != null) {
      throw new ConfigException(setting + ": the URL has a path or query; remove it");
    }
  }

  /**
   * Parses an http or https URL, with or without a path.
   *
   * @throws ConfigException for any other text, or a URL with a user or password
   */
  public static URI parse(String setting, String text) {
    URI uri;
    try {
      uri = new URI(text);
    } catch (URISyntaxException e) {
      throw new ConfigException(setting + ": not a valid URL");
    }
    boolean http = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
    if (!http || uri.getHost() == null) {
      throw new ConfigException(
          setting
              + ": "
              + BrokerUri.underscoreInHost(text)
                  .orElse("an http or https URL with a host is needed"));
    }
    if (uri.getRawUserInfo() != null) {
      throw new ConfigException(
          setting
              + ": the URL has a user or password, which would be ignored; use the authentication settings");
    }
    return uri;
  }

  /** Encodes a name as one segment of a URL's path. */
  public static String segment(String name) {
    return URLEncoder.encode(name, UTF_8).replace("+", "%20");
  }

  @Override
  public String toString() {
    return "http or https URL of a server";
  }
}
