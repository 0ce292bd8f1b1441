package com.babelqueue.connect.cli.migration;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Normalizes the option names of a Camel connector to lower case without a prefix. A file may set
 * an option on the component, the endpoint, the URL or the Kamelet. Stateless.
 */
final class CamelOptions {
  private static final Pattern URL =
      Pattern.compile("[\\w-]+:(?://)?(?:([\\w.-]+)(?::(\\d+))?/)?([^?]*)\\??(.*)");
  private static final Pattern PARAMETER = Pattern.compile("([^=&]+)=(RAW\\(.*?\\)(?=&|$)|[^&]*)");
  private static final Pattern KAMELET =
      Pattern.compile("Camel(\\w+)(source|sink)(Source|Sink)Connector");

  private CamelOptions() {}

  /**
   * Gives each option its normalized name as an alias.
   *
   * @param path the option whose value is a Camel URL's path
   */
  static void read(Conversion conversion, String path) {
    OldSettings old = conversion.old;
    String side = conversion.source ? "camel.source." : "camel.sink.";
    String kamelet = kamelet(conversion);
    dropUnread(conversion, side, kamelet);
    // Aliases unset options to their full Camel keys, so that an error about a missing option
    // suggests a valid --set.
    for (String option :
        List.of(
            path,
            "queue",
            "routingKey",
            "connectionString",
            "subscriptionName",
            "serviceBusType")) {
      String key = (kamelet.isEmpty() ? side + "endpoint." : kamelet) + option;
      if (old.peek(key).isEmpty()) {
        old.alias(option.toLowerCase(Locale.ROOT), key);
      }
    }
    if (!old.peek(side + "url").isEmpty()) {
      expandUrl(conversion, side, path);
    }
    String own = "[\\w-]*" + conversion.dialect().prefix() + "[\\w-]*\\.";
    // Each prefix overrides those before it.
    for (String prefix :
        List.of(
            "camel\\.component\\." + own + "(configuration\\.)?",
            "camel\\.kamelet\\." + own,
            side + "path\\.",
            side + "endpoint\\.")) {
      for (String key : old.keys(prefix + ".+")) {
        String value = old.peek(key).replaceFirst("^RAW[({](.*)[)}]$", "$1");
        if (value.matches("#(bean|class|type|property):.*|.*\\{\\{.*}}.*")) {
          conversion.ask(
              "%1$s refers to a property or bean of Camel's. Add --set %1$s=VALUE, or the same flag with an empty value to omit the setting."
                  .formatted(key));
        }
        if (!value.isEmpty()) {
          old.rewrite(key, value);
          old.alias(key.replaceFirst(prefix, "").replace("-", "").toLowerCase(Locale.ROOT), key);
        }
      }
    }
  }

  /** Returns the prefix of the Kamelet's settings; empty if the connector has no Kamelet. */
  private static String kamelet(Conversion conversion) {
    Matcher type = KAMELET.matcher(conversion.type);
    if (!type.find()) {
      return "";
    }
    String name =
        type.group(1)
            .toLowerCase(Locale.ROOT)
            .replaceFirst("^(aws|azure|spring)", "$1-")
            .replace("fifo", "-fifo");
    return "camel.kamelet." + name + "-" + type.group(2) + ".";
  }

  /**
   * Drops settings that the old connector ignored, such as Kamelet settings on a component
   * connector, or vice versa.
   */
  private static void dropUnread(Conversion conversion, String side, String kamelet) {
    OldSettings old = conversion.old;
    String unread =
        kamelet.isEmpty()
            ? "camel\\.kamelet\\..+"
            : side
                + "(url|(path|endpoint)\\..+)|(?!"
                + kamelet
                + ")camel\\.kamelet\\.(aws|azure|spring|rabbitmq)-.+";
    for (String key : old.keys(unread)) {
      if (!old.isFlag(key) && !old.peek(key).isEmpty()) {
        old.put(key, "");
        conversion.note(key + " is left out: the old connector did not read it.");
      }
    }
  }

  private static void expandUrl(Conversion conversion, String side, String path) {
    OldSettings old = conversion.old;
    Matcher url = URL.matcher(old.take(side + "url"));
    if (!url.matches()) {
      conversion.ask("%1$surl cannot be parsed as a URL. Add --set %1$surl=URL.".formatted(side));
      return;
    }
    // With a URL, Camel ignores path and endpoint settings.
    old.keys(side + "(path|endpoint)\\..+").forEach(key -> old.put(key, ""));
    String endpoint = side + "endpoint.";
    old.put(endpoint + path, url.group(3));
    old.put(endpoint + "hostname", Objects.requireNonNullElse(url.group(1), ""));
    old.put(endpoint + "portNumber", Objects.requireNonNullElse(url.group(2), ""));
    Matcher parameter = PARAMETER.matcher(url.group(4));
    while (parameter.find()) {
      String value = parameter.group(2);
      old.put(
          endpoint + parameter.group(1),
          value.startsWith("RAW")
              ? value
              : URLDecoder.decode(
                  value.replaceAll("%(?!\\p{XDigit}{2})", "%25"), StandardCharsets.UTF_8));
    }
  }
}
