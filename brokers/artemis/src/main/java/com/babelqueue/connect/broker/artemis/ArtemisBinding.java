package com.babelqueue.connect.broker.artemis;

import com.babelqueue.connect.broker.BrokerBinding;
import com.babelqueue.connect.envelope.AttemptsRule;
import java.util.Set;

/**
 * The Artemis binding of the contract (PRJ-5): which application properties the envelope is
 * projected to, all with underscores (ART-1), and how {@code attempts} is reconciled. Constants
 * only.
 */
public final class ArtemisBinding {
  /**
   * The message annotation that holds the URN. The JMS type, AMQP's subject, also holds it (ART-8).
   */
  static final String TYPE_ANNOTATION = "x-opt-jms-type";

  /** The broker's name in settings and metadata headers. */
  public static final String BROKER = "artemis";

  /** The property with {@code meta.schema_version}, which the version gate checks (ART-6). */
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

  /** The value of {@link #APPLICATION_PROPERTY}. */
  public static final String APPLICATION = "babelqueue";

  /** Property with the delay in ms that was asked for; information only (DLY-3). */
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
