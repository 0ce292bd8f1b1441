package com.babelqueue.connect.broker.model.dialect;

import com.babelqueue.connect.broker.model.ConnectorSettings;
import com.babelqueue.connect.config.WildcardPattern;
import java.util.Collections;
import java.util.Set;

/**
 * The location of a connector's queue, in a form that can be compared with another connector's. It
 * holds no credentials. Config provider placeholders are compared as text.
 *
 * @param servers the broker's nodes; on AWS the region
 * @param scope the virtual host, database or AWS account; empty if there is none, or it is unknown
 */
public record QueueAddress(BrokerDialect broker, Set<String> servers, String scope, String name) {
  public static QueueAddress of(ConnectorSettings connector, String queue) {
    return connector.broker().addressOf(connector, queue);
  }

  static QueueAddress at(BrokerDialect broker, String address, String scope, String name) {
    return new QueueAddress(broker, Addresses.nodes(address), scope, name);
  }

  public boolean isOnBrokerOf(QueueAddress other) {
    return broker.prefix().equals(other.broker.prefix())
        && !Collections.disjoint(servers, other.servers)
        && (scope.equals(other.scope) || scope.isEmpty() || other.scope.isEmpty());
  }

  public String ownName() {
    return broker.ownName(name);
  }

  public String shortName() {
    return broker.shortName(name);
  }

  /**
   * Whether a source's exclusion matches this queue. An exclusion without an address or namespace
   * applies to every address or namespace.
   */
  public boolean isExcludedBy(ConnectorSettings source, String entry) {
    WildcardPattern excluded = new WildcardPattern(of(source, entry).name());
    return excluded.matches(name) || excluded.matches(shortName());
  }

  /**
   * Whether this queue is named like those to which the source's setting sends rejected messages.
   */
  boolean isDeadLetterQueueOf(ConnectorSettings source, String key) {
    return isExcludedBy(source, source.text(key, "*.dlq").replaceAll("\\$\\{\\w+}", "*"));
  }
}
