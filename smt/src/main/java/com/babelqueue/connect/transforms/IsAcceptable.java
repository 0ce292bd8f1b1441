package com.babelqueue.connect.transforms;

import com.babelqueue.connect.envelope.Envelope;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.ConnectRecord;

/**
 * True for a record whose value is an envelope that a consumer may handle (A1 to A6).
 *
 * <p>Connect calls it from one thread at a time.
 *
 * @param <R> source or sink record
 */
public final class IsAcceptable<R extends ConnectRecord<R>> extends EnvelopePredicate<R> {
  /** The summary of this predicate for the generated docs. */
  public static final String OVERVIEW_DOC =
      "True for records whose value is an acceptable BabelQueue envelope.";

  public static final ConfigDef CONFIG_DEF = new ConfigDef();

  @Override
  boolean test(Envelope envelope) {
    return envelope.isAcceptable();
  }

  @Override
  public ConfigDef config() {
    return CONFIG_DEF;
  }
}
