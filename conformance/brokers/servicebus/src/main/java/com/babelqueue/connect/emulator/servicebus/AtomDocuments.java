package com.babelqueue.connect.emulator.servicebus;

import java.util.Objects;

/**
 * Writes the management API's responses with the elements of Azure's, in their order, as of API
 * version 2021-05. What the emulator does not model has a constant value. Stateless.
 */
final class AtomDocuments {
  private static final String ATOM = "http://www.w3.org/2005/Atom";
  private static final String SCHEMAS = "http://schemas.microsoft.com/netservices/";
  private static final String BASE = "http://localhost/";
  private static final String TIME = "2024-01-01T00:00:00Z";

  /** The longest duration of .NET. */
  private static final String FOREVER = "P10675199DT2H48M5.4775807S";

  private static final String AUTHOR = element("author", element("name", "emulator"));
  private static final String TIMES =
      element("CreatedAt", TIME) + element("UpdatedAt", TIME) + element("AccessedAt", TIME);

  private AtomDocuments() {}

  static String queue(Entity queue) {
    EntityOptions options = queue.options();
    return entry(
        queue.path(),
        "Queue",
        element("LockDuration", options.lockDuration()),
        element("MaxSizeInMegabytes", 1024),
        element("RequiresDuplicateDetection", options.duplicateDetection()),
        element("RequiresSession", options.sessions()),
        element("DefaultMessageTimeToLive", Objects.toString(options.timeToLive(), FOREVER)),
        element("DeadLetteringOnMessageExpiration", false),
        element("DuplicateDetectionHistoryTimeWindow", "PT10M"),
        element("MaxDeliveryCount", options.maxDeliveryCount()),
        element("EnableBatchedOperations", true),
        element("SizeInBytes", 0),
        element("MessageCount", active(queue) + queue.deadLetterCount()),
        element("IsAnonymousAccessible", false),
        element("AuthorizationRules", ""),
        element("Status", "Active"),
        TIMES,
        element("SupportOrdering", !options.partitioned()),
        counts(active(queue), queue.deadLetterCount()),
        element("AutoDeleteOnIdle", FOREVER),
        element("EnablePartitioning", options.partitioned()),
        element("EntityAvailabilityStatus", "Available"),
        element("EnableExpress", false),
        element("MaxMessageSizeInKilobytes", options.maxMessageBytes() / 1024));
  }

  static String topic(String name, int subscriptions) {
    return entry(
        name,
        "Topic",
        element("DefaultMessageTimeToLive", FOREVER),
        element("MaxSizeInMegabytes", 1024),
        element("RequiresDuplicateDetection", false),
        element("DuplicateDetectionHistoryTimeWindow", "PT10M"),
        element("EnableBatchedOperations", true),
        element("SizeInBytes", 0),
        element("FilteringMessagesBeforePublishing", false),
        element("IsAnonymousAccessible", false),
        element("AuthorizationRules", ""),
        element("Status", "Active"),
        TIMES,
        element("SupportOrdering", true),
        counts(0, 0),
        element("SubscriptionCount", subscriptions),
        element("AutoDeleteOnIdle", FOREVER),
        element("EnablePartitioning", false),
        element("EntityAvailabilityStatus", "Available"),
        element("EnableSubscriptionPartitioning", false),
        element("EnableExpress", false),
        element("MaxMessageSizeInKilobytes", EntityOptions.standard().maxMessageBytes() / 1024));
  }

  static String subscription(Entity subscription) {
    EntityOptions options = subscription.options();
    return entry(
        subscription.path(),
        "Subscription",
        element("LockDuration", options.lockDuration()),
        element("RequiresSession", options.sessions()),
        element("DefaultMessageTimeToLive", Objects.toString(options.timeToLive(), FOREVER)),
        element("DeadLetteringOnMessageExpiration", false),
        element("DeadLetteringOnFilterEvaluationExceptions", true),
        element("MessageCount", active(subscription) + subscription.deadLetterCount()),
        element("MaxDeliveryCount", options.maxDeliveryCount()),
        element("EnableBatchedOperations", true),
        element("Status", "Active"),
        TIMES,
        counts(active(subscription), subscription.deadLetterCount()),
        element("AutoDeleteOnIdle", FOREVER),
        element("EntityAvailabilityStatus", "Available"),
        element("IsClientAffine", false));
  }

  /**
   * One page of a list.
   *
   * @param next the query of the next page; null on the last
   */
  static String feed(String title, String path, String next, String entries) {
    return atom(
        "feed",
        text("title", title),
        element("id", BASE + path),
        element("updated", TIME),
        link("self", path),
        next == null ? "" : link("next", path + "?" + next),
        entries);
  }

  /** The response for a missing queue or topic, which Azure sends with status 200. */
  static String noEntity() {
    return atom(
        "feed",
        text("title", "Publicly Listed Services"),
        text("subtitle", "None"),
        element("id", BASE),
        element("updated", TIME),
        element("generator", "emulator"));
  }

  static String error(int status, String detail) {
    return element("Error", element("Code", status) + element("Detail", detail));
  }

  private static String entry(String path, String kind, String... elements) {
    boolean subscription = kind.equals("Subscription");
    return atom(
        "entry",
        element("id", BASE + path),
        text("title", subscription ? path.replaceFirst(".*/", "") : path),
        element("published", TIME),
        element("updated", TIME),
        subscription ? "" : AUTHOR,
        link("self", path),
        "<content type=\"application/xml\">",
        "<%1$sDescription xmlns=\"%2$s2010/10/servicebus/connect\">%3$s</%1$sDescription>"
            .formatted(kind, SCHEMAS, String.join("", elements)),
        "</content>");
  }

  private static long active(Entity entity) {
    return (long) entity.readyCount() + entity.lockedCount();
  }

  private static String counts(long active, long deadLetters) {
    return "<CountDetails xmlns:c=\"%s2011/06/servicebus\">".formatted(SCHEMAS)
        + element("c:ActiveMessageCount", active)
        + element("c:DeadLetterMessageCount", deadLetters)
        + element("c:ScheduledMessageCount", 0)
        + element("c:TransferMessageCount", 0)
        + element("c:TransferDeadLetterMessageCount", 0)
        + "</CountDetails>";
  }

  private static String atom(String name, String... children) {
    return "<%1$s xmlns=\"%2$s\">%3$s</%1$s>".formatted(name, ATOM, String.join("", children));
  }

  private static String link(String relation, String path) {
    return "<link rel=\"%s\" href=\"%s\"/>".formatted(relation, BASE + path);
  }

  private static String text(String name, String text) {
    return "<%1$s type=\"text\">%2$s</%1$s>".formatted(name, text);
  }

  private static String element(String name, Object value) {
    return "<%1$s>%2$s</%1$s>".formatted(name, value);
  }
}
