package com.babelqueue.connect.sink.errors;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.babelqueue.connect.broker.kafka.CarriedRecord;
import com.babelqueue.connect.envelope.ContractHeaders;
import com.babelqueue.connect.envelope.Envelope;
import com.babelqueue.connect.envelope.RecordBody;
import com.babelqueue.connect.sink.mapping.HeaderMapper;
import com.babelqueue.connect.sink.mapping.RawBody;
import com.babelqueue.connect.sink.mapping.RecordKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * Builds a record that is written to Kafka again with a changed envelope. Its contract headers are
 * rebuilt from the envelope, its key is unchanged (KFK-2, KFK-10), and its timestamp is the time of
 * the write (RTY-6, KFK-9).
 *
 * <p>Not thread-safe.
 */
final class RepublishedRecord {
  private final CarriedRecord carried;
  private final List<Header> headers = new ArrayList<>();

  /**
   * Derives the BabelQueue contract's headers from the envelope.
   *
   * @param carried the source of the key and other headers
   * @param attempts the attempts count for the header, equal to the count in the body (RTY-2, DL-2)
   */
  RepublishedRecord(CarriedRecord carried, Envelope envelope, int attempts) {
    this.carried = carried;
    ContractHeaders.project(envelope, attempts, this::with);
  }

  /**
   * Converts a consumed record to bytes. A Map or Struct value becomes JSON, and a structured key
   * becomes text.
   */
  static CarriedRecord carry(SinkRecord record) {
    Object value = record.value();
    boolean structured = value instanceof Map<?, ?> || value instanceof Struct;
    return CarriedRecord.of(
        record.newRecord(
            record.topic(),
            record.kafkaPartition(),
            null,
            RecordKey.textOrBytes(record),
            null,
            structured
                ? RecordBody.of(record).bytes()
                : value instanceof List ? RawBody.of(record) : value,
            record.timestamp(),
            record.headers()));
  }

  RepublishedRecord with(String name, String text) {
    headers.add(CarriedRecord.header(name, text.getBytes(UTF_8)));
    return this;
  }

  /**
   * Appends the consumed record's application headers, keeping their order, repetitions and bytes.
   *
   * @param wanted selects them by name; contract headers are always omitted (HDR-3)
   */
  RepublishedRecord withOutOfBand(Predicate<String> wanted) {
    for (Header header : carried.headers()) {
      if (!HeaderMapper.isOfContract(header.key()) && wanted.test(header.key())) {
        headers.add(header);
      }
    }
    return this;
  }

  ProducerRecord<byte[], byte[]> to(String topic, byte[] body) {
    return new ProducerRecord<>(topic, null, null, carried.key(), body, headers);
  }
}
