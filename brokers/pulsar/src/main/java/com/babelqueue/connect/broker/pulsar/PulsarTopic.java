package com.babelqueue.connect.broker.pulsar;

import com.babelqueue.connect.broker.settings.ValueCheck;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef.Validator;
import org.apache.kafka.common.config.ConfigException;

/**
 * The name of a persistent topic: {@code orders}, {@code tenant/namespace/orders} or {@code
 * persistent://tenant/namespace/orders}, optionally with a partition suffix.
 *
 * @param name the name as written; only {@link #of} removes a partition suffix
 */
public record PulsarTopic(String name) {
  private static final String PERSISTENT = "persistent://";
  private static final String DEFAULT_NAMESPACE = "public/default/";

  private static final Pattern PARTITION = Pattern.compile("-partition-[0-9]+$");

  /** The number of parts in a full name: tenant, namespace and local name. */
  private static final int FULL_PARTS = 3;

  public static final Validator LIST =
      ValueCheck.ofList(
          "names of persistent topics",
          (key, topics) -> topics.forEach(topic -> parse(key, topic)));

  /**
   * Reads the name of a topic that a message came from.
   *
   * @param topic the client's topic name, with or without a partition suffix
   */
  public static PulsarTopic of(String topic) {
    return new PulsarTopic(
        topic.contains("-partition-") ? PARTITION.matcher(topic).replaceFirst("") : topic);
  }

  /**
   * Reads a topic from a setting.
   *
   * @throws ConfigException naming the setting, if the topic is non-persistent or its name is
   *     invalid
   */
  public static PulsarTopic parse(String setting, String topic) {
    String text = topic.strip();
    String path = text.startsWith(PERSISTENT) ? text.substring(PERSISTENT.length()) : text;
    if (path.contains("://")) {
      throw new ConfigException(
          setting
              + ": topic "
              + text
              + " has a prefix other than persistent://; service URLs and topics that are not persistent are not supported");
    }
    String[] parts = path.split("/", -1);
    boolean shortName = parts.length == 1 && path.equals(text);
    if ((!shortName && parts.length != FULL_PARTS) || hasBlank(parts)) {
      throw new ConfigException(
          setting
              + ": "
              + text
              + " is not a valid topic name; write orders, tenant/namespace/orders or persistent://tenant/namespace/orders");
    }
    return new PulsarTopic(text);
  }

  private static boolean hasBlank(String[] parts) {
    return Stream.of(parts)
        .anyMatch(part -> part.isEmpty() || part.chars().anyMatch(Character::isWhitespace));
  }

  /** The last part of the topic name, which serves as the envelope's queue name (PUL-2). */
  public String queue() {
    return name.substring(name.lastIndexOf('/') + 1);
  }

  /** Returns the namespace as {@code tenant/namespace}. */
  String namespace() {
    String full = fullName();
    return full.substring(PERSISTENT.length(), full.lastIndexOf('/'));
  }

  /** Returns the shortest name by which a setting can refer to this topic. */
  public String shortName() {
    String path = fullName().substring(PERSISTENT.length());
    return path.startsWith(DEFAULT_NAMESPACE) ? queue() : path;
  }

  /** The fully qualified topic name; a short name gets the default tenant and namespace. */
  public String fullName() {
    if (name.startsWith(PERSISTENT)) {
      return name;
    }
    return PERSISTENT + (name.indexOf('/') < 0 ? DEFAULT_NAMESPACE : "") + name;
  }
}
