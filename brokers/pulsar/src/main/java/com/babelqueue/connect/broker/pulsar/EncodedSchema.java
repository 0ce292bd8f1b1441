package com.babelqueue.connect.broker.pulsar;

import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.common.schema.SchemaInfo;

/** A pass-through Pulsar schema that sends already encoded bodies unchanged. Immutable. */
public final class EncodedSchema implements Schema<byte[]> {
  private final SchemaInfo info;

  public EncodedSchema(SchemaInfo info) {
    this.info = info;
  }

  @Override
  public byte[] encode(byte[] body) {
    return body;
  }

  @Override
  public SchemaInfo getSchemaInfo() {
    return info;
  }

  @Override
  public EncodedSchema clone() {
    return this;
  }
}
