package com.babelqueue.connect.broker.rules.dialect;

import java.util.List;
import java.util.stream.Stream;

/**
 * One effect of a connector's update.
 *
 * @param command the command that removes what the update leaves in the broker; empty for none
 */
public record Consequence(String text, List<String> command) {
  /** The harm of a subscription or bound queue that nobody reads. */
  static final String GROWS = "keeps every later message; removing it discards those messages";

  /**
   * Describes something that stays in the broker.
   *
   * @param command a format for the arguments. An argument with spaces stays one word
   */
  static Consequence leftBehind(String what, String harm, String command, Object... arguments) {
    return new Consequence(
        what + " stays, and " + harm + ". If nothing else needs it, remove it after the update:",
        Stream.of(command.split(" ", -1)).map(word -> word.formatted(arguments)).toList());
  }

  static Consequence ofSubscription(
      String subscription, String queue, String command, Object... arguments) {
    return leftBehind(
        "The subscription " + subscription + " of " + queue, GROWS, command, arguments);
  }
}
