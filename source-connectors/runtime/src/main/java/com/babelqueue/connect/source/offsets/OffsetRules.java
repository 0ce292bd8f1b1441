package com.babelqueue.connect.source.offsets;

import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.settings.ExactlyOnceSettings;
import com.babelqueue.connect.source.settings.ExactlyOnceSettings.IdenticalMessages;
import java.util.Map;

/**
 * The rules for each queue's offset, derived from the task's settings.
 *
 * @param maxNamed the maximum number of unsettled messages that an offset lists
 * @param minSettled the minimum number of settled messages that are remembered, since a redelivery
 *     can arrive after its message was settled
 * @param brokerForgets see {@link SourceConfig#mayLoseAcknowledgements}
 * @param mayDuplicate see {@link ExactlyOnceSettings#IDENTICAL_MESSAGES}
 * @param mayDrop whether a message with a record may be acknowledged although Connect stores no
 *     offset for it (CONNECT-20)
 * @param corrects whether the task can correct an offset by aborting a transaction
 */
record OffsetRules(
    int maxNamed,
    int minSettled,
    boolean brokerForgets,
    boolean mayDuplicate,
    boolean mayDrop,
    boolean corrects) {
  /**
   * How many messages an offset may list beyond those in flight, to cover acknowledgements that a
   * lost connection left unconfirmed.
   */
  private static final int MAX_IN_DOUBT = 2_000;

  private static final int SETTLED = 100;

  static OffsetRules of(SourceConfig config) {
    int inFlight = SourceConfig.MAX_IN_FLIGHT_MESSAGES.of(config);
    Map<String, String> settings = config.originalsStrings();
    return new OffsetRules(
        inFlight + MAX_IN_DOUBT,
        SETTLED + inFlight / config.deliveryQueues().size(),
        config.mayLoseAcknowledgements(),
        ExactlyOnceSettings.IDENTICAL_MESSAGES.of(config) == IdenticalMessages.MAY_DUPLICATE,
        config.hasTransforms() || config.idempotency().enabled(),
        settings.getOrDefault(Keys.BOUNDARY, "").strip().equalsIgnoreCase("connector"));
  }
}
