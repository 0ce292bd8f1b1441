package com.babelqueue.connect.sink.settings;

import com.babelqueue.connect.broker.message.BodyPath;
import com.babelqueue.connect.broker.message.MessageProperty;
import com.babelqueue.connect.config.NameTemplate;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.jspecify.annotations.Nullable;

/** The names of the variables, such as {@code ${topic}}, that a sink's templates may use. */
public final class TemplateVariables {
  public static final String TOPIC = "topic";
  public static final String QUEUE = "meta.queue";
  public static final String URN = "urn";
  public static final String KEY = "key";
  public static final String PARTITION = "partition";
  public static final String OFFSET = "offset";
  public static final String TIMESTAMP = "timestamp";

  /** The prefix of a path in the record's key. */
  public static final String IN_KEY = KEY + ".";

  /** The prefix of a record header's name. */
  public static final String HEADER = "header.";

  public static final Set<String> ALL =
      Set.of(
          TOPIC,
          QUEUE,
          URN,
          KEY,
          IN_KEY + "*",
          PARTITION,
          OFFSET,
          TIMESTAMP,
          HEADER + "*",
          MessageProperty.VARIABLE + "*",
          BodyPath.VARIABLE + "*");

  private TemplateVariables() {}

  /** Parses a setting's template; null if unset. */
  public static @Nullable NameTemplate in(AbstractConfig config, String key) {
    String text = config.getString(key);
    return text == null ? null : NameTemplate.parse(key, text, ALL);
  }
}
