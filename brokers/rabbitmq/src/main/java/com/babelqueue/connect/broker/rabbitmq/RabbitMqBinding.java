package com.babelqueue.connect.broker.rabbitmq;

import com.babelqueue.connect.broker.BrokerBinding;
import com.babelqueue.connect.envelope.AttemptsRule;
import java.util.Set;

/**
 * Maps the BabelQueue envelope contract to RabbitMQ (PRJ-5). It names the headers that mirror
 * envelope fields, and the rule for counting {@code attempts}.
 */
public final class RabbitMqBinding {
  /** The broker's name in settings and metadata headers. */
  public static final String BROKER = "rabbitmq";

  /**
   * The header with {@code meta.schema_version}, an integer, for the schema version check
   * (GATE-10).
   */
  public static final String VERSION_HEADER = "x-schema-version";

  /** The header with {@code meta.lang}, a string. */
  public static final String LANGUAGE_HEADER = "x-source-lang";

  /** Header with {@code attempts}, an integer (RMQ-4). */
  public static final String ATTEMPTS_HEADER = "x-attempts";

  private RabbitMqBinding() {}

  /**
   * Returns the binding.
   *
   * @param gated whether the schema version header is checked; by the contract, RabbitMQ's default
   *     is no check (GATE-10)
   */
  public static BrokerBinding of(boolean gated) {
    return new BrokerBinding(
        BROKER,
        Set.of(VERSION_HEADER, LANGUAGE_HEADER, ATTEMPTS_HEADER),
        AttemptsRule.RABBITMQ,
        gated,
        RabbitMqProperties.FIELDS);
  }
}
