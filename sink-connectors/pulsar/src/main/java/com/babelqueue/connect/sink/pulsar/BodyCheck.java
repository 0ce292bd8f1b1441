package com.babelqueue.connect.sink.pulsar;

import com.babelqueue.connect.broker.pulsar.internal.AvroBodies;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.common.schema.SchemaInfo;

/** Checks a body for {@code pulsar.schema.validation}. Not thread-safe. */
@FunctionalInterface
interface BodyCheck {
  BodyCheck NONE = body -> true;

  boolean accepts(byte[] body);

  /** Returns the check for a topic's schema. Only Avro and JSON are checked. */
  static BodyCheck of(SchemaInfo info) {
    try {
      return switch (info.getType()) {
        case AVRO -> AvroBodies.matching(info)::test;
        case JSON -> json(info);
        default -> NONE;
      };
    } catch (RuntimeException e) {
      // The client cannot parse this schema, although the broker accepted it; refuse every body.
      return body -> false;
    }
  }

  private static BodyCheck json(SchemaInfo info) {
    var schema = Schema.getSchema(info);
    return body -> {
      try {
        schema.validate(body);
        return true;
      } catch (RuntimeException e) {
        return false;
      }
    };
  }
}
