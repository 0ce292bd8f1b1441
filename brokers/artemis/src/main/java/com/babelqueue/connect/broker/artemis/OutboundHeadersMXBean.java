package com.babelqueue.connect.broker.artemis;

/** The JMX metrics of outbound headers. */
public interface OutboundHeadersMXBean {
  /** The number of headers dropped because JMS cannot carry them. */
  long getDropped();
}
