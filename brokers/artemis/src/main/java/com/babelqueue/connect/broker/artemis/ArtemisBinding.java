package com.babelqueue.connect.broker.artemis;

import com.babelqueue.connect.broker.BrokerBinding;
import com.babelqueue.connect.envelope.AttemptsRule;
import java.util.Set;

/**
 * Maps the BabelQueue envelope contract to Artemis (PRJ-5). It names the application properties
 * that mirror envelope fields, all with underscores (ART-1), and the rule for counting {@code
 * attempts}.
 */
public final class ArtemisBinding {
  /**
   * The message annotation with the envelope's URN. The JMS type (AMQP's subject) holds the URN too
   * (ART-8).
   */
  static final String TYPE_ANNOTATION = "x-opt-jms-type";

  /** The broker's name in settings and metadata headers. */
  public static final String BROKER = "artemis";

  /** The property with {@code meta.schema_version}, for the schema version check (ART-6). */
  public static final String VERSION_PROPERTY = "bq_schema_version";

  /** Property with {@code meta.lang}; left out when blank (ART-2). */
  public static final String LANGUAGE_PROPERTY = "bq_source_lang";

  /**
   * The property with {@code attempts}. It is written but never read, since the body has the same
   * counter (ART-3).
   */
  public static final String ATTEMPTS_PROPERTY = "bq_attempts";

  /** The property that marks a message as a BabelQueue envelope. */
  public static final String APPLICATION_PROPERTY = "bq_app_id";

  public static final String APPLICATION = "babelqueue";

  /** The property with the requested delivery delay in ms; informational only (DLY-3). */
  public static final String DELAY_PROPERTY = "bq_delay";

  public static final BrokerBinding BINDING =
      new BrokerBinding(
          BROKER,
          Set.of(
              VERSION_PROPERTY,
              LANGUAGE_PROPERTY,
              ATTEMPTS_PROPERTY,
              APPLICATION_PROPERTY,
              DELAY_PROPERTY),
          AttemptsRule.ARTEMIS_JMS,
          true,
          ArtemisProperties.FIELDS);

  private ArtemisBinding() {}
}
