package com.babelqueue.connect.source.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.babelqueue.connect.broker.redis.ListEnd;
import com.babelqueue.connect.broker.rules.Finding;
import com.babelqueue.connect.broker.rules.dialect.RedisKeyRules;
import com.babelqueue.connect.broker.settings.PluginFindings;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/**
 * Warns once per list if the list seems to belong to a job framework, such as Celery, that the
 * source would read incorrectly. Only the key and the first element are examined, since the
 * source's user may not see the framework's other keys. Thread-safe.
 */
final class FrameworkLists {

  /** Matches Celery's default queue and its priority lists. */
  private static final Pattern CELERY = Pattern.compile("celery(\\x06\\x16\\d)?");

  private static final Pattern UUID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  /** Matches the two placeholders that validation substitutes for a wildcard's {@code *}. */
  private static final Pattern EXAMPLE = Pattern.compile("0_-[01]");

  /** How many bytes at each end of an element are searched for a framework's fields. */
  private static final int SEARCHED_BYTES = 4096;

  private final RedisSourceConfig config;

  /** The queues that need no further check. */
  private final Set<String> checked = ConcurrentHashMap.newKeySet();

  FrameworkLists(RedisSourceConfig config) {
    this.config = config;
  }

  /** Checks the configured keys and wildcards during validation. */
  void checkSettings() {
    config.queues().stream()
        .map(queue -> EXAMPLE.matcher(queue).replaceAll("*"))
        .distinct()
        .flatMap(queue -> ofKey(queue).stream())
        .forEach(this::warn);
  }

  /** Checks the keys of a task's current queues, before anything is taken from them. */
  void checkKeys() {
    checked.retainAll(Set.copyOf(config.queues()));
    for (String queue : config.queues()) {
      ofKey(queue).filter(warning -> checked.add(queue)).ifPresent(this::warn);
    }
  }

  /** Checks a queue's first element, unless its key has already caused a warning. */
  void checkElement(String queue, byte[] element) {
    if (checked.add(queue)) {
      ofElement(queue, element).ifPresent(this::warn);
    }
  }

  private void warn(Finding warning) {
    PluginFindings.report(config, warning);
  }

  private Optional<Finding> ofKey(String queue) {
    if (config.isLaravel()) {
      return RedisKeyRules.warningOfLaravelKey(RedisSourceConfig.QUEUES.key(), queue);
    }
    return RedisKeyRules.warningOfKey(queue)
        .or(() -> CELERY.matcher(queue).matches() ? pushedLeft(queue, "Celery") : Optional.empty());
  }

  private Optional<Finding> ofElement(String queue, byte[] element) {
    int length = Math.min(element.length, SEARCHED_BYTES);
    String start = new String(element, 0, length, ISO_8859_1);
    if (queue.contains(":") && UUID.matcher(start).matches()) {
      return Optional.of(RedisKeyRules.ofSource(queue, "Dramatiq"));
    }
    String ends = start + new String(element, element.length - length, length, ISO_8859_1);
    if (ends.contains("\"delivery_info\"") && ends.contains("\"delivery_tag\"")) {
      return pushedLeft(queue, "Celery");
    }
    return ends.contains("\"jid\"") && ends.contains("\"class\"")
        ? pushedLeft(queue, "Sidekiq")
        : Optional.empty();
  }

  private Optional<Finding> pushedLeft(String queue, String framework) {
    return ListEnd.PUSH.of(config) == ListEnd.LEFT
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                ListEnd.PUSH.key(),
                "List %s looks like a queue of %s, which pushes with LPUSH, so the source reads the newest job first"
                    .formatted(queue, framework),
                "Set " + ListEnd.PUSH + "=left"));
  }
}
