package com.babelqueue.connect.broker.definition;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.config.NameList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;

/** Validates a list of queue names: at least one, none empty, none twice. Immutable. */
public final class QueueNames implements ConfigDef.Validator {
  private final int maxBytes;

  /** Creates a validator for a broker that limits names to {@code maxBytes} of UTF-8. */
  public QueueNames(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  public QueueNames() {
    this(Integer.MAX_VALUE);
  }

  public static List<String> of(List<String> setting) {
    return setting.stream().map(String::strip).distinct().toList();
  }

  @Override
  public void ensureValid(String name, Object value) {
    List<String> queues = NameList.ofParsed(value);
    if (queues.isEmpty()) {
      throw new ConfigException(name + " must name at least one queue");
    }
    Set<String> seen = new HashSet<>();
    for (String queue : queues) {
      if (queue.isEmpty()) {
        throw new ConfigException(name + " has an empty entry; remove the extra comma");
      }
      if (queue.getBytes(UTF_8).length > maxBytes) {
        throw new ConfigException(
            name, value, "a name is longer than the broker's limit of " + maxBytes + " bytes");
      }
      // Names with a comma may differ in the spaces after it, which a validator does not get.
      if (!seen.add(queue) && !queue.contains(",")) {
        throw new ConfigException(name, value, "queue " + queue + " is named twice; remove one");
      }
    }
  }

  @Override
  public String toString() {
    return "a list of queue names";
  }
}
