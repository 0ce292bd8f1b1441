package com.babelqueue.connect.broker.sqs;

import com.babelqueue.connect.broker.message.BridgeMark;
import com.babelqueue.connect.broker.message.CarrierHeaders;
import com.babelqueue.connect.envelope.ContractHeaders;
import java.util.regex.Pattern;

/** The order in which headers get the attributes that SQS allows, the most needed first (SQS-2). */
enum AttributeRank {
  /** Without this header, a consumer of envelopes would repeat side effects in a replay. */
  REPLAY_BYPASS,
  /** Without this header, the message would return to Kafka. */
  BRIDGE_MARK,
  /** The application's headers, including its framework's, such as Spring's {@code __TypeId__}. */
  OWN,
  /** W3C trace context, which most tracers read. */
  TRACE_CONTEXT,
  OTHER_TRACING,
  /** The notes of Debezium and Kafka Connect on a record's origin. */
  PIPELINE,
  /** The {@code mq_} headers. */
  CARRIER;

  private static final Pattern TRACING_NAMES =
      Pattern.compile(
          "(?i)b3|baggage|newrelic|sentry-trace|uber-trace-id|diagnostic-id|grpc-trace-bin"
              + "|elastic-?apm-?traceparent|x-amzn-trace-id|x-cloud-trace-context|sw8(-.*)?"
              + "|(x-b3|x-datadog|dd-pathway|uberctx|ot-tracer|ot-baggage)-.*");

  static AttributeRank of(String header) {
    if (header.equals(ContractHeaders.REPLAY_BYPASS)) {
      return REPLAY_BYPASS;
    }
    if (header.equals(BridgeMark.HEADER)) {
      return BRIDGE_MARK;
    }
    if (header.equals(ContractHeaders.TRACEPARENT) || header.equals(ContractHeaders.TRACESTATE)) {
      return TRACE_CONTEXT;
    }
    if (CarrierHeaders.isCarrier(header)) {
      return CARRIER;
    }
    if (header.startsWith("__debezium") || header.startsWith("__connect.")) {
      return PIPELINE;
    }
    return TRACING_NAMES.matcher(header).matches() ? OTHER_TRACING : OWN;
  }
}
