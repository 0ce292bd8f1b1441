package com.babelqueue.connect.broker;

import com.babelqueue.connect.broker.message.NativeFields;
import com.babelqueue.connect.envelope.AttemptsRule;
import java.util.Objects;
import java.util.Set;

/**
 * Describes to the runtimes how a broker maps the envelope contract to its native messages.
 *
 * @param broker the broker's name as settings and metadata headers spell it, such as {@code sqs}
 * @param contractNames native header names that the binding projects from the body; a bridge
 *     removes them before it copies headers to another system (HDR-6)
 * @param attemptsRule how the native delivery count is reconciled with the body's {@code attempts}
 *     (ATT, KFK-4, SQS-5 and their siblings)
 * @param gated whether the version gate applies to this binding (GATE-1)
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

  /** A binding whose broker has no fields for properties, and headers of text only. */
  public BrokerBinding(
      String broker, Set<String> contractNames, AttemptsRule attemptsRule, boolean gated) {
    this(broker, contractNames, attemptsRule, gated, NativeFields.UNDECLARED);
  }
}
