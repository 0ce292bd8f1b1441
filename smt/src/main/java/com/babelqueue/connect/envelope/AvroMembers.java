package com.babelqueue.connect.envelope;

import java.util.List;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

/**
 * What an Avro schema says about the names of a body's members, beyond its Connect schema. These
 * are no {@link JsonHints}, since a converter would register those as part of the topic's schema.
 */
public interface AvroMembers {

  /**
   * The field of a member that has another name.
   *
   * @param rank where several members find one field, the lowest rank gets it
   */
  record Match(Field field, int rank) {}

  /** For a member that is not named like any field of the record; null if it finds none. */
  @Nullable Match match(Schema record, String member);

  /** The branches other than null, if the schema is that of a union; otherwise none. */
  List<Schema> branches(Schema schema);

  /** The branch of the union that Avro's JSON encoding wraps in a member of this name, if any. */
  @Nullable Schema wrappedBy(Schema union, String member);
}
