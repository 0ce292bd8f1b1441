package com.babelqueue.connect.broker.rabbitmq;

import java.util.regex.Pattern;

/** Services with a restriction that the broker does not report, known by their host names. */
public enum ManagedService {
  /** Amazon MQ, which has no streams. */
  AMAZON_MQ(".*\\.mq\\.[a-z0-9-]+\\.(amazonaws\\.com(\\.cn)?|on\\.aws)"),

  /** CloudAMQP, whose shared plans delete a queue that has had no consumer for 28 days. */
  CLOUDAMQP(".*\\.cloudamqp\\.com");

  private final Pattern hosts;

  ManagedService(String hosts) {
    this.hosts = Pattern.compile(hosts, Pattern.CASE_INSENSITIVE);
  }

  boolean hasHost(String host) {
    return hosts.matcher(host).matches();
  }
}
