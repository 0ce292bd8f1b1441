package com.babelqueue.connect.broker.kafka;

/** Kafka's client rejects its settings. The message says what to do, and quotes no secret. */
public final class RejectedSettingsException extends Exception {
  private static final long serialVersionUID = 1L;

  RejectedSettingsException(String advice, RuntimeException failure) {
    super(advice, failure);
  }
}
