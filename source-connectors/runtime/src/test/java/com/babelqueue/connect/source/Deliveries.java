package com.babelqueue.connect.source;

/** Builds deliveries without a broker's message to read them from. */
public final class Deliveries {
  private Deliveries() {}

  public static DeliveryBuilder of(String queue, byte[] body, Object handle, long epoch) {
    return new DeliveryBuilder(queue, handle, epoch).body(body);
  }
}
