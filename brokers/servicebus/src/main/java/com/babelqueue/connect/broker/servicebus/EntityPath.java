package com.babelqueue.connect.broker.servicebus;

import com.babelqueue.connect.broker.settings.ValueCheck;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * The path of a Service Bus entity: a queue or subscription to receive from, or a queue or topic to
 * send to.
 *
 * @param name the queue or the topic
 * @param subscription null for a queue, and for a topic that is sent to
 * @param deadLetters whether the path names the entity's dead-letter queue
 */
public record EntityPath(String name, @Nullable String subscription, boolean deadLetters) {
  private static final String DEAD_LETTERS = "/$DeadLetterQueue";

  /** Matches a valid entity name, which may contain slashes but cannot begin or end with one. */
  private static final Pattern NAME =
      Pattern.compile("[A-Za-z0-9]([A-Za-z0-9._/~-]{0,258}[A-Za-z0-9_-])?");

  private static final Pattern SUBSCRIPTION =
      Pattern.compile("(.+)/subscriptions/([^/]{1,50})", Pattern.CASE_INSENSITIVE);

  public static final ConfigDef.Validator LIST =
      ValueCheck.ofList(
          "queue names or TOPIC/subscriptions/NAME; append /$DeadLetterQueue for dead letters",
          EntityPath::check);

  /**
   * Parses a path.
   *
   * @param setting the key to blame
   * @param path {@code queue} or {@code topic/subscriptions/name}, followed by {@code
   *     /$DeadLetterQueue} for the dead-letter queue
   * @throws ConfigException if it has neither form
   */
  public static EntityPath parse(String setting, String path) {
    int end = Math.max(0, path.length() - DEAD_LETTERS.length());
    boolean deadLetters = path.substring(end).equalsIgnoreCase(DEAD_LETTERS);
    String of = deadLetters ? path.substring(0, end) : path;
    Matcher matcher = SUBSCRIPTION.matcher(of);
    EntityPath entity =
        matcher.matches()
            ? new EntityPath(matcher.group(1), matcher.group(2), deadLetters)
            : new EntityPath(of, null, deadLetters);
    if (!NAME.matcher(entity.name()).matches()
        || (entity.subscription() != null && !NAME.matcher(entity.subscription()).matches())) {
      throw new ConfigException(
          setting
              + ": "
              + path
              + " is neither the name of a queue nor of the form TOPIC/subscriptions/NAME");
    }
    return entity;
  }

  /** Whether a queue or topic may have this name. */
  public static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  /** The path as Service Bus writes it. */
  @Override
  public String toString() {
    return name
        + (subscription == null ? "" : "/subscriptions/" + subscription)
        + (deadLetters ? DEAD_LETTERS : "");
  }

  /** Checks that a list of paths is not empty, and has no invalid or duplicate entry. */
  private static void check(String setting, List<String> paths) {
    if (paths.isEmpty()) {
      throw new ConfigException(setting + ": at least one queue or subscription is needed");
    }
    Set<String> seen = new HashSet<>();
    for (String path : paths) {
      EntityPath entity = parse(setting, path);
      // Entity names are case-insensitive.
      if (!seen.add(entity.toString().toLowerCase(Locale.ROOT))) {
        throw new ConfigException(setting + ": " + entity + " is given twice");
      }
    }
  }
}
