package com.babelqueue.connect.broker.rabbitmq;

import java.util.regex.Pattern;

/**
 * Hosted RabbitMQ services, recognized by host name, that have a restriction the broker does not
 * report.
 */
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
