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
 * How a source consumes: from queues, or from topics through a subscription. Immutable.
 *
 * @param toTopics whether {@code artemis.queues} names topics
 * @param subscription the durable subscription; null for a subscription that ends with its consumer
 * @param selector which messages to read; null for all
 * @param names maps a configured name that has a prefix to the name on the broker
 */
record Attachment(
    boolean toTopics,
    @Nullable String subscription,
    @Nullable String selector,
    Map<String, String> names) {
  /**
   * Returns a copy without the durable subscription, so that a trial consumer leaves nothing on the
   * broker.
   */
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

  /** Tests the selector on a temporary queue, which is deleted when the connection closes. */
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
        ArtemisSourceConfig.SELECTOR.key(), "the selector is not valid; correct its syntax", cause);
  }

  /**
   * Creates a consumer. May run on any thread, although JMS does not guarantee that sessions are
   * thread-safe.
   */
  MessageConsumer consume(Session session, String name, ArtemisFailures failures)
      throws BrokerException {
    try {
      if (!toTopics) {
        return session.createConsumer(session.createQueue(nameOf(name)), selector);
      }
      Topic topic = session.createTopic(nameOf(name));
      return subscription == null
          ? session.createConsumer(topic, selector)
          // The broker identifies a subscription by name alone, so the name includes the topic.
          : session.createSharedDurableConsumer(topic, subscription + "." + nameOf(name), selector);
    } catch (InvalidSelectorException e) {
      throw invalidSelector(e);
    } catch (JMSException e) {
      throw failures.queue(name, ArtemisSourceConfig.QUEUES.key(), e);
    }
  }
}
