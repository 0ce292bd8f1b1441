package com.babelqueue.connect.broker.model.dialect;

import java.util.Optional;
import java.util.regex.Pattern;

/** Recognizes the Redis lists in which a job framework keeps only job ids. Stateless. */
public final class JobIdLists {

  /** Matches BullMQ's keys under its default prefix, and its waiting list under any prefix. */
  private static final Pattern BULLMQ = Pattern.compile("(.*:)?\\{?bull}?:.+|[^:]+:.+:wait");

  private static final Pattern RQ = Pattern.compile("rq:.+|.*:rq:queue:.+");
  private static final Pattern DRAMATIQ = Pattern.compile("(.*:)?\\{?dramatiq[^:]*:.+");

  /** Matches the frameworks' queues under their default prefixes, which no other list has. */
  private static final Pattern CERTAIN =
      Pattern.compile("(bull|\\{bull}):.+:wait|rq:queue:.+|dramatiq:[^:]+");

  private JobIdLists() {}

  public static boolean looksLikeOne(String key) {
    return frameworkOf(key).isPresent();
  }

  /** Whether only a job framework would give a list this key. */
  public static boolean isCertain(String key) {
    return CERTAIN.matcher(key).matches();
  }

  /** Returns the name of the framework whose lists have such keys. */
  public static Optional<String> frameworkOf(String key) {
    if (RQ.matcher(key).matches()) {
      return Optional.of("RQ");
    }
    if (DRAMATIQ.matcher(key).matches()) {
      return Optional.of("Dramatiq");
    }
    return BULLMQ.matcher(key).matches() ? Optional.of("BullMQ") : Optional.empty();
  }
}
