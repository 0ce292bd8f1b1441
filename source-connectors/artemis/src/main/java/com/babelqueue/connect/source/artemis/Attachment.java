package com.babelqueue.connect.source.artemis;

import com.babelqueue.connect.broker.BrokerException;
import com.babelqueue.connect.broker.artemis.ArtemisFailures;
import com.babelqueue.connect.broker.artemis.DestinationName;
import jakarta.jms.InvalidSelectorException;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How a source is attached to what it reads: to a queue, or to a topic through a subscription.
 * Immutable.
 *
 * @param toTopics whether the names are those of topics
 * @param subscription what keeps a topic's messages while nobody reads them; null for one that ends
 *     with its consumer
 * @param selector which messages to read; null for all
 * @param names the broker's name for each queue that the settings write otherwise
 */
record Attachment(
    boolean toTopics,
    @Nullable String subscription,
    @Nullable String selector,
    Map<String, String> names) {
  /** The same, but it leaves no subscription behind on the broker. */
  Attachment forTrial() {
    return new Attachment(toTopics, null, selector, names);
  }

  Attachment withNames(Map<String, String> resolved) {
    return new Attachment(toTopics, subscription, selector, Map.copyOf(resolved));
  }

  String nameOf(String written) {
    return names.getOrDefault(written, written);
  }

  String addressOf(String written) {
    return new DestinationName(null, nameOf(written)).address();
  }

  /** Tries the selector on a queue of its own, which ends with the connection. */
  void checkSelector(Session session) throws BrokerException, JMSException {
    if (selector == null) {
      return;
    }
    try {
      session.createConsumer(session.createTemporaryQueue(), selector).close();
    } catch (InvalidSelectorException e) {
      throw invalidSelector(e);
    }
  }

  private static BrokerException invalidSelector(InvalidSelectorException cause) {
    return BrokerException.misconfigured(
        ArtemisSourceConfig.SELECTOR.key(), "the broker does not understand it", cause);
  }

  /** Creates a consumer, on any thread, though JMS does not promise that this works. */
  MessageConsumer consume(Session session, String name, ArtemisFailures failures)
      throws BrokerException {
    try {
      if (!toTopics) {
        return session.createConsumer(session.createQueue(nameOf(name)), selector);
      }
      Topic topic = session.createTopic(nameOf(name));
      return subscription == null
          ? session.createConsumer(topic, selector)
          // The broker keeps each under its name alone, whatever the topic.
          : session.createSharedDurableConsumer(topic, subscription + "." + nameOf(name), selector);
    } catch (InvalidSelectorException e) {
      throw invalidSelector(e);
    } catch (JMSException e) {
      throw failures.queue(name, ArtemisSourceConfig.QUEUES.key(), e);
    }
  }
}
