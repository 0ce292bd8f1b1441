package com.babelqueue.connect.broker;

import com.babelqueue.connect.broker.message.NativeFields;
import com.babelqueue.connect.envelope.AttemptsRule;
import java.util.Objects;
import java.util.Set;

/**
 * Tells the shared source and sink code how a broker's native messages carry a BabelQueue envelope.
 *
 * @param broker the broker's name as settings and metadata headers spell it, such as {@code sqs}
 * @param contractNames the native headers that repeat fields of the envelope; a connector removes
 *     them before it copies headers to another system (HDR-6)
 * @param attemptsRule how the native delivery count is reconciled with the body's {@code attempts}
 *     (the ATT rules, and per-broker rules such as KFK-4, SQS-5)
 * @param gated whether the schema version header is checked on this broker (GATE-1)
 * @param fields the message properties and header types that the broker supports natively
 */
public record BrokerBinding(
    String broker,
    Set<String> contractNames,
    AttemptsRule attemptsRule,
    boolean gated,
    NativeFields fields) {
  public BrokerBinding {
    Objects.requireNonNull(broker, "broker");
    Objects.requireNonNull(attemptsRule, "attemptsRule");
    contractNames = Set.copyOf(contractNames);
  }
}
