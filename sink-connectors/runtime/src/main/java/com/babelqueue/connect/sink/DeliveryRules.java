package com.babelqueue.connect.sink;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.definition.ConfigErrors;
import com.babelqueue.connect.broker.kafka.KafkaAdmin;
import com.babelqueue.connect.broker.kafka.KafkaSettings;
import com.babelqueue.connect.broker.kafka.ReturnAddress;
import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.config.EnumSetting;
import com.babelqueue.connect.logging.ConnectErrors;
import com.babelqueue.connect.sink.SinkConfig.Delivery;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Refuses settings with which a record could arrive more often than {@code delivery.guarantee}
 * allows. Stateless.
 */
final class DeliveryRules {

  private DeliveryRules() {}

  static void run(SinkConfig parsed, Delivery strongest, ConfigErrors problems) {
    Delivery wanted = parsed.delivery();
    if (wanted == Delivery.AT_LEAST_ONCE) {
      return;
    }
    if (wanted.compareTo(strongest) > 0) {
      problems.add(
          SinkConfig.DELIVERY.key(),
          "can be "
              + EnumSetting.text(strongest)
              + " at most on this broker; choose a weaker guarantee");
      return;
    }
    if (!parsed.deduplicatesById() && !parsed.kafka().isPresent()) {
      problems.add(
          KafkaSettings.BOOTSTRAP_SERVERS,
          "is needed for "
              + SinkConfig.DELIVERY
              + ", which reads topic ids to distinguish a recreated topic from the deleted one");
    }
    if (!parsed.deduplicatesById() && parsed.idempotency().enabled()) {
      problems.add(
          "idempotency.store",
          "cannot be combined with "
              + SinkConfig.DELIVERY
              + ", which needs the order of offsets to detect duplicates; remove idempotency.store");
    }
    if (ConnectorSettings.of(parsed).is(Keys.ISOLATION, "read_uncommitted")) {
      problems.add(
          Keys.ISOLATION,
          "cannot be read_uncommitted with "
              + SinkConfig.DELIVERY
              + ", since the records of aborted transactions would be sent too; remove it");
    }
  }

  /**
   * Checks a request to alter or reset the connector's offsets.
   *
   * @param offsets the new offsets; a null value resets its partition
   * @throws org.apache.kafka.connect.errors.ConnectException if records would be read again and
   *     then dropped as duplicates
   */
  static void replay(SinkConfig config, Map<TopicPartition, @Nullable Long> offsets) {
    if (config.deduplicatesByOffset() && goesBack(config, offsets)) {
      throw ConnectErrors.fatal(
          "The broker remembers this sink's offsets, and would drop the replayed records as duplicates. Set "
              + SinkConfig.DELIVERY
              + "=at-least-once until the replay is over");
    }
  }

  private static boolean goesBack(SinkConfig config, Map<TopicPartition, @Nullable Long> offsets) {
    if (offsets.values().stream().anyMatch(Objects::isNull)) {
      return true;
    }
    String group = ReturnAddress.groupOf(config.originalsStrings());
    try (KafkaAdmin kafka =
        KafkaAdmin.open(
            config.kafka(), config.connectorName() + "-offsets", Duration.ofSeconds(10))) {
      return kafka.committed(group).entrySet().stream()
          .anyMatch(entry ->
              Objects.requireNonNullElse(offsets.get(entry.getKey()), Long.MAX_VALUE)
                  < entry.getValue().offset());
    } catch (BrokerException e) {
      // If the committed offsets cannot be read, allow the change, so that skipping ahead stays
      // possible.
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
