package com.babelqueue.connect.broker.kafka;

import com.babelqueue.connect.broker.BrokerException;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Writes records to Kafka, as {@link KafkaWriter#write} does. */
@FunctionalInterface
public interface RecordWriter {
  /**
   * Writes without waiting for the acknowledgement.
   *
   * @param result receives null once all in-sync replicas have the record, or else the failure. It
   *     is called exactly once, on any thread
   * @throws BrokerException when the record is not accepted; {@code result} is not called then
   */
  void write(ProducerRecord<byte[], byte[]> record, Consumer<BrokerException> result)
      throws BrokerException;
}
