package com.babelqueue.connect.source;

import com.babelqueue.connect.broker.message.NativeHeader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/** A message of the {@link ScriptedBroker}, guarded by its lock. */
final class ScriptedMessage {
  final String body;
  final List<NativeHeader> headers;

  /** What the client does when it is read, behind all else. */
  Consumer<DeliveryBuilder> oddity = reading -> {};

  /** Given with the first delivery. */
  String id;

  /** Null unless it belongs to a FIFO group. */
  String group;

  int deliveries;
  long lockedUntil;

  ScriptedMessage(String body, List<NativeHeader> headers) {
    this.body = body;
    this.headers = headers;
  }

  void read(DeliveryBuilder reading) {
    reading
        .body(body.getBytes(StandardCharsets.ISO_8859_1))
        .messageId(id)
        .identity(id)
        .redelivered(deliveries > 1)
        .headers(headers)
        .group("g")
        .versionField(header("bq-schema-version"))
        .attemptsField(deliveries)
        .deliveryCount(deliveries);
    oddity.accept(reading);
  }

  private Object header(String name) {
    return headers.stream()
        .filter(header -> header.name().equals(name))
        .map(NativeHeader::value)
        .findFirst()
        .orElse(null);
  }
}
