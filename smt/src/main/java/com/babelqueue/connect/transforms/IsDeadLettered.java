package com.babelqueue.connect.transforms;

import com.babelqueue.connect.envelope.Envelope;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.ConnectRecord;

/**
 * True for a record whose body has a {@code dead_letter} block (DL-1), whether or not the envelope
 * is acceptable otherwise. False for a body that is not a JSON object.
 *
 * <p>Connect calls it from one thread at a time.
 *
 * @param <R> source or sink record
 */
public final class IsDeadLettered<R extends ConnectRecord<R>> extends EnvelopePredicate<R> {
  /** The summary of this predicate for the generated docs. */
  public static final String OVERVIEW_DOC =
      "True for records whose BabelQueue envelope has a dead_letter block.";

  public static final ConfigDef CONFIG_DEF = new ConfigDef();

  @Override
  boolean test(Envelope envelope) {
    return envelope.isDeadLettered();
  }

  @Override
  public ConfigDef config() {
    return CONFIG_DEF;
  }
}
