package com.babelqueue.connect.envelope;

import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.header.Header;

/**
 * Headers that mark a record as dead-lettered within this task: one of this project's transforms or
 * connectors has routed it to a dead-letter topic, with {@link DeadLetterHeaders} that say why.
 * This project's later transforms leave such a record unchanged, so that the dead letter keeps the
 * refused content (POI-2).
 *
 * <p>The mark is the Java class of the record's headers, because a producer could forge a marker
 * header and bypass every check. The mark is lost on serialization, so a record read from a
 * dead-letter topic is not marked. Connect keeps the class, even when other transforms copy the
 * record.
 */
public final class PutAsideHeaders extends ConnectHeaders {
  /**
   * Copies headers.
   *
   * @param headers the record's own headers and those that explain the dead letter
   */
  public PutAsideHeaders(Iterable<Header> headers) {
    super(headers);
  }

  /**
   * Whether a record is marked as dead-lettered. It compares class names, because the transform and
   * the connector may come from plugins with different class loaders.
   */
  public static boolean areOf(ConnectRecord<?> record) {
    return record.headers().getClass().getName().equals(PutAsideHeaders.class.getName());
  }

  @Override
  public ConnectHeaders duplicate() {
    return new PutAsideHeaders(this);
  }
}
