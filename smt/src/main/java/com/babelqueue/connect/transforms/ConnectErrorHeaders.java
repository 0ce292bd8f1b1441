package com.babelqueue.connect.transforms;

import com.babelqueue.connect.envelope.ContractHeaders;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.header.Headers;

/**
 * The headers that a worker adds to a record in its dead-letter queue if {@code
 * errors.deadletterqueue.context.headers.enable} is set (DeadLetterQueueReporter of Connect 3.9 to
 * 4.3). Stateless.
 */
final class ConnectErrorHeaders {
  /** The topic the failed record was consumed from. */
  static final String TOPIC = "__connect.errors.topic";

  /** The stage that failed: a constant of Connect's Stage. */
  static final String STAGE = "__connect.errors.stage";

  static final String EXCEPTION_CLASS = "__connect.errors.exception.class.name";

  /** Message of the exception; null when it had none. */
  static final String EXCEPTION_MESSAGE = "__connect.errors.exception.message";

  private static final String PREFIX = "__connect.errors.";

  private ConnectErrorHeaders() {}

  static boolean isPresent(Headers headers) {
    for (Header header : headers) {
      if (header.key().startsWith(PREFIX)) {
        return true;
      }
    }
    return false;
  }

  static void removeAll(Headers headers) {
    ContractHeaders.removeAll(headers, PREFIX);
  }
}
