package com.babelqueue.connect.broker.kafka;

/**
 * Signals that a Kafka client rejects its settings. The message gives the remedy, without secrets.
 */
public final class RejectedSettingsException extends Exception {
  private static final long serialVersionUID = 1L;

  RejectedSettingsException(String advice, RuntimeException failure) {
    super(advice, failure);
  }
}
