package com.babelqueue.connect.transforms;

import com.babelqueue.connect.config.Setting;
import com.babelqueue.connect.envelope.AsciiWhitespace;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.envelope.VersionGate;
import com.babelqueue.connect.logging.EscapingLogger;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.connector.ConnectRecord;
import org.apache.kafka.connect.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Refuses records whose header gives a schema version other than 1, without reading the value
 * (GATE-1 to GATE-7, GATE-11, GATE-12).
 *
 * <p>Put it first in a chain. Records with a null value pass. Connect calls it from one thread at a
 * time.
 *
 * @param <R> source or sink record
 */
public final class SchemaVersionGate<R extends ConnectRecord<R>> extends RecordTransform<R> {
  /** The summary of this transform for the generated docs. */
  public static final String OVERVIEW_DOC =
      "Refuse (fail, drop or route) records whose schema version header is present, not"
          + " blank and not 1, before their value is decoded.";

  private static final EscapingLogger LOG = EscapingLogger.of(SchemaVersionGate.class);

  private static final Setting<String> HEADER =
      Setting.text("header", ContractHeaders.SCHEMA_VERSION, new ConfigDef.NonEmptyString())
          .medium(
              "Header that carries the schema version. Records of other connectors may use the header x-schema-version (RabbitMQ) or bq_schema_version (Artemis).");

  public static final ConfigDef CONFIG_DEF =
      RefusedRecords.define(Setting.define(new ConfigDef(), HEADER));

  private String header = ContractHeaders.SCHEMA_VERSION;
  private RefusedRecords refused;
  private boolean retypingReported;

  @Override
  void read(AbstractConfig config) {
    header = HEADER.of(config);
    if (AsciiWhitespace.isBlank(header)) {
      throw new ConfigException(HEADER.key(), header, "must not be blank");
    }
    refused = new RefusedRecords(config);
  }

  @Override
  @Nullable R transform(R record) {
    List<Object> versions = versions(record);
    reportRetyping(versions);
    return VersionGate.passesAll(versions)
        ? record
        : refused.refuse(record, "schema_version_gate", "has an unsupported version in " + header);
  }

  private List<Object> versions(R record) {
    Iterator<Header> found = record.headers().allWithName(header);
    if (!found.hasNext()) {
      return List.of();
    }
    List<Object> versions = new ArrayList<>();
    found.forEachRemaining(version -> versions.add(version.value()));
    return versions;
  }

  /**
   * Warns once if a version arrives as a number. A header converter may have parsed the header,
   * losing the exact text that the gate must check (CON-1).
   */
  private void reportRetyping(List<Object> versions) {
    if (!retypingReported && versions.stream().anyMatch(Number.class::isInstance)) {
      retypingReported = true;
      LOG.warn(
          "Header {} arrives as a number: if it was sent as text, the header.converter changes it and SchemaVersionGate cannot tell 1 from 01. Use ByteArrayConverter or StringConverter.",
          header);
    }
  }

  @Override
  public ConfigDef config() {
    return CONFIG_DEF;
  }
}
