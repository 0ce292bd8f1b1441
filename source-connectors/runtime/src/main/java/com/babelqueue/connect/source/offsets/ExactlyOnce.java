package com.babelqueue.connect.source.offsets;

import com.babelqueue.connect.broker.model.Keys;
import com.babelqueue.connect.source.SourceConfig;
import com.babelqueue.connect.source.SourceConfig.DroppedRecords;
import com.babelqueue.connect.source.settings.ExactlyOnceSettings;
import java.util.HashSet;
import java.util.List;
import java.util.function.BiConsumer;

/** Checks that the settings allow exactly-once. Stateless. */
public final class ExactlyOnce {

  private ExactlyOnce() {}

  public static void check(SourceConfig config, BiConsumer<String, String> problems) {
    if (!config.isExactlyOnce()) {
      return;
    }
    String with =
        " with " + ExactlyOnceSettings.SUPPORT + "=" + ExactlyOnceSettings.REQUIRED + ": ";
    if (SourceConfig.CONSUMERS_PER_QUEUE.of(config) > 1) {
      problems.accept(
          SourceConfig.CONSUMERS_PER_QUEUE.key(),
          "must be 1"
              + with
              + "if a message's lock expired in one task, another task would write the message again");
    }
    if (config.droppedRecords() != DroppedRecords.SETTLE) {
      problems.accept(
          SourceConfig.DROPPED_RECORDS.key(),
          "must be settle"
              + with
              + "after a crash it is unknown which records of a transaction were dropped");
    }
    if ("interval".equalsIgnoreCase(config.originalsStrings().get(Keys.BOUNDARY))) {
      problems.accept(
          Keys.BOUNDARY,
          "must be connector or poll"
              + with
              + "the task stops receiving once "
              + SourceConfig.MAX_IN_FLIGHT_MESSAGES
              + " messages wait for the end of a transaction");
    }
    if (SourceConfig.MAX_IN_FLIGHT_MESSAGES.of(config) > ExactlyOnceSettings.MAX_IN_FLIGHT) {
      problems.accept(
          SourceConfig.MAX_IN_FLIGHT_MESSAGES.key(),
          "must be at most "
              + ExactlyOnceSettings.MAX_IN_FLIGHT
              + with
              + "each offset must list all messages in flight");
    }
    List<String> names = config.deliveryQueues();
    if (new HashSet<>(names).size() < names.size()) {
      problems.accept(
          config.queuesSetting(),
          "must not list two queues of the same name" + with + "offsets are stored by queue name");
    }
  }
}
